package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.kv.read.ReadPath;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import io.quorlite.mvcc.Txn;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that long reads, which block until the test ends, take neither threads nor connections away from short reads.
 */
@Timeout(60)
@RealTime
class LongReadsTest {
    private static final int READ_THREADS = 2;
    private static final int KEYS = ReadPath.SHORT_KEYS_MAX + 1;

    @TempDir
    Path directory;

    private final CountDownLatch end = new CountDownLatch(1);
    private final List<CompletableFuture<?>> longOnes = new ArrayList<>();
    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        MemberEnvironment real = MemberEnvironment.REAL;
        store = DatastoreAccess.open(
                DatastoreConfig.builder(directory)
                        .readThreads(READ_THREADS)
                        .operationsMax(KEYS)
                        .build(),
                RaftLog::create,
                Disks.unlimited(real.nanoClock(), real.random(), real.threads(), new SlowHashes()));
        List<Op> puts = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            puts.add(Op.Put.of(key(i), Bytes.utf8("value")));
        }
        LoopbackCluster.get(store.txn(new Txn(List.of(), puts, List.of()), ReadLevel.LINEARIZABLE));
    }

    @AfterEach
    void close() throws Exception {
        end.countDown();
        for (CompletableFuture<?> one : longOnes) {
            one.get(30, TimeUnit.SECONDS);
        }
        store.close();
    }

    private static Bytes key(int i) {
        return Bytes.utf8(String.format("key-%05d", i));
    }

    /** A store factory whose hash computations block until the test ends. */
    private final class SlowHashes implements Store.Factory {
        @Override
        public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
            Store real = SqliteStores.FACTORY.open(file, readConnections, fatal);
            return (Store) Proxy.newProxyInstance(
                    Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("hash")) {
                            awaitEnd();
                        }
                        try {
                            return method.invoke(real, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        @Override
        public void install(Path copy, Path file, Throttle throttle) throws IOException {
            SqliteStores.FACTORY.install(copy, file, throttle);
        }
    }

    /** A sink that counts rows and blocks on the first one until the test ends. */
    private final class SlowSink implements RangeSink<Integer> {
        private final CountDownLatch begun;
        private int rows;

        SlowSink(CountDownLatch begun) {
            this.begun = begun;
        }

        @Override
        public void row(RowView row) {
            if (rows++ == 0) {
                begun.countDown();
                awaitEnd();
            }
        }

        @Override
        public Integer end(long revision, long count, boolean more) {
            return rows;
        }
    }

    private void awaitEnd() {
        try {
            assertThat(end.await(50, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void shortReadsAreAnswered() throws Exception {
        for (int i = 0; i < 20; i++) {
            KeyRange five = KeyRange.between(key(10 * i), key(10 * i + 5));
            assertThat(LoopbackCluster.get(store.range(Op.Range.of(five), ReadLevel.SERIALIZABLE))
                            .kvs())
                    .hasSize(5);
            assertThat(LoopbackCluster.get(store.range(Op.Range.of(KeyRange.all(), 0, 5), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .hasSize(5);
        }
    }

    @Test
    void hashesDoNotBlockShortReads() throws Exception {
        for (int i = 0; i < 2 * READ_THREADS; i++) {
            longOnes.add(store.hash(0));
        }

        shortReadsAreAnswered();

        assertThat(longOnes).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void largeRangesAndWatchCatchUpDoNotBlockShortReads() throws Exception {
        CountDownLatch begun = new CountDownLatch(READ_THREADS);
        for (int i = 0; i < 2 * READ_THREADS; i++) {
            longOnes.add(store.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE, () -> new SlowSink(begun)));
        }
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        CountDownLatch reading = new CountDownLatch(2);
        for (int i = 0; i < 2; i++) {
            longOnes.add(CompletableFuture.supplyAsync(
                    () -> DatastoreAccess.node(store)
                            .state()
                            .use(opened -> opened.history(
                                    2,
                                    2,
                                    key -> {
                                        reading.countDown();
                                        awaitEnd();
                                        return true;
                                    },
                                    false,
                                    1,
                                    1)),
                    task -> new Thread(task, "watch").start()));
        }
        assertThat(reading.await(30, TimeUnit.SECONDS)).isTrue();

        shortReadsAreAnswered();

        assertThat(longOnes).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void rejectsHashesBeyondQueueLimit() {
        List<CompletableFuture<HashResult>> hashes = new ArrayList<>();
        for (int i = 0; i < NodeThreads.WAITING_HASHES_MAX + 2; i++) {
            hashes.add(store.hash(0));
        }

        CompletableFuture<HashResult> last = hashes.remove(hashes.size() - 1);
        assertThat(FailureKinds.kindOf(last)).isEqualTo(DatastoreException.Kind.OVERLOADED);
        longOnes.addAll(hashes);
    }
}
