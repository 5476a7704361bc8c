package io.quorlite.internal.kv.state;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DefragmentResult;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests online defragmentation of a store in which half of many small values were deleted. */
@Timeout(180)
final class DefragmentationTest {
    private static final int KEYS = 4_000;
    private static final Duration LONG = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private MemberStore store;

    @BeforeEach
    void fillAndDelete() throws IOException {
        store = MemberStore.open(DatastoreConfig.inDirectory(directory));
        all(i -> store.put(Op.Put.of(key(i), Bytes.wrap(new byte[500]))));
        all(i -> i % 2 == 0
                ? CompletableFuture.completedFuture(null)
                : store.delete(new Op.DeleteRange(KeyRange.single(key(i)), false)));
        store.compact(store.revision(), true).join();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private interface Call {
        CompletableFuture<?> of(int i);
    }

    private static void all(Call call) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            calls.add(call.of(i));
        }
        calls.forEach(CompletableFuture::join);
    }

    private static Bytes key(int i) {
        return Bytes.utf8("key" + i);
    }

    private long onDisk() throws IOException {
        Path database = directory.resolve("db").resolve("quorlite.db");
        return Files.size(database) + Files.size(database.resolveSibling("quorlite.db-wal"));
    }

    @Test
    void shrinksFilesToSizeOfData() throws Exception {
        // A new member writes its release and the cluster version in the background, which would grow the WAL again.
        await("the member's own records", () -> store.system().list("version/").size() == 2);

        DefragmentResult given = store.defragment(LONG).join();

        // A background checkpoint may change the earlier size, so the test cannot measure that size exactly.
        assertThat(given.bytesBefore()).isGreaterThan(KEYS * 500);
        assertThat(given).isEqualTo(new DefragmentResult(given.bytesBefore(), onDisk(), true));
        assertThat(onDisk()).isLessThan(KEYS / 2 * 500 * 2);
        assertThat(store.status().databaseBytes()).isEqualTo(store.status().databaseBytesInUse());
        assertThat(store.counts().defragmentations().total()).isEqualTo(1);
        assertThat(store.counts().isDefragmenting()).isFalse();
    }

    @Test
    void keepsConcurrentWrites() {
        CompletableFuture<DefragmentResult> given = store.defragment(LONG);
        int writes = 0;
        do {
            store.put(Op.Put.of(key(writes % KEYS), Bytes.utf8("new"))).join();
            writes++;
        } while (!given.isDone());

        assertThat(given.join().complete()).isTrue();
        for (int i = 0; i < Math.min(writes, KEYS); i++) {
            RangeResult read = store.range(Op.Range.of(KeyRange.single(key(i)), 0, 0), ReadLevel.LINEARIZABLE)
                    .join();
            assertThat(read.kvs()).singleElement().extracting(KeyValue::value).isEqualTo(Bytes.utf8("new"));
        }
    }

    @Test
    void nextCallFinishesTimedOutDefragmentation() {
        DefragmentResult first = store.defragment(Duration.ZERO).join();
        assertThat(first.complete()).isFalse();

        CompletableFuture<DefragmentResult> second = store.defragment(LONG);
        CompletableFuture<DefragmentResult> beside = store.defragment(LONG);

        assertThat(second.join().complete()).isTrue();
        assertThat(second.join().bytesAfter()).isLessThan(first.bytesAfter());
        assertThat(beside.join().complete()).isTrue();
    }
}
