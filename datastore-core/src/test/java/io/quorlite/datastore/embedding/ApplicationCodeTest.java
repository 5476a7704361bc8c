package io.quorlite.datastore.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.HistoryRetention;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.locks.Locks;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchSink;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an application's code cannot stall a member, and that its locks cannot fill the store. */
@RealTime
@Timeout(120)
class ApplicationCodeTest {
    private static final Op.Put PUT = Op.Put.of(Bytes.utf8("k"), Bytes.wrap(new byte[50_000]));

    private final Semaphore release = new Semaphore(0);

    @TempDir
    Path directory;

    @AfterEach
    void unblock() {
        release.release(10_000);
    }

    @Test
    void servesWhileManyCallbacksBlockAndCallTheStore() throws Exception {
        Thread caller = Thread.currentThread();
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory))) {
            List<Supplier<CompletableFuture<?>>> calls = List.of(
                    () -> store.put(PUT),
                    () -> store.grantLease(0, 60),
                    () -> store.system().commit(SystemTxn.put("app/x", Bytes.EMPTY)),
                    () -> store.databases().create("app"),
                    () -> MemberStore.of(store).hash(0));
            CountDownLatch reached = new CountDownLatch(50);
            for (int i = 0; i < 50; i++) {
                var unused = calls.get(i % calls.size()).get().whenComplete((result, failure) -> {
                    store.put(PUT).join();
                    reached.countDown();
                    if (Thread.currentThread() != caller) {
                        release.acquireUninterruptibly();
                    }
                });
            }

            assertThat(reached.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(store.put(PUT)).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    @Test
    void aBlockedSinkDelaysNoWriteAndMissesNoEvent() throws Exception {
        BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory))) {
            store.watch(new WatchSink() {
                        @Override
                        public boolean isReady() {
                            return true;
                        }

                        @Override
                        public void deliver(WatchMessage message) {
                            if (message instanceof WatchMessage.Events events) {
                                release.acquireUninterruptibly();
                                events.events()
                                        .forEach(event ->
                                                revisions.add(event.event().kv().modRevision()));
                            }
                        }

                        @Override
                        public void fail(Throwable cause) {}
                    })
                    .create(WatchRequest.of(KeyRange.all(), 0));
            for (int i = 0; i < 100; i++) {
                store.put(PUT).get(30, TimeUnit.SECONDS);
            }
            unblock();

            for (long revision = 2; revision <= 101; revision++) {
                assertThat(revisions.poll(30, TimeUnit.SECONDS)).isEqualTo(revision);
            }
        }
    }

    @Test
    void compactsTheHistoryOfLocks() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.builder(directory)
                .historyRetention(HistoryRetention.of(Duration.ofSeconds(1)))
                .build())) {
            for (int i = 0; i < 20; i++) {
                Locks.of(store).lock("job", Duration.ofSeconds(60)).close();
            }

            Polling.await("a compaction", () -> store.status().compactRevision() == 41);
        }
    }

    /** Before JDK 24, a virtual thread that waits inside a monitor blocks its carrier thread. */
    @Test
    @SuppressWarnings("deprecation") // JDK 17 lacks threadId
    void aTransactionWaitsForTheWriteLockOutsideAnyMonitor() throws Exception {
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(directory));
                Connection holder = store.databases().dataSource("app").getConnection();
                Connection waiter = store.databases().dataSource("app").getConnection()) {
            holder.setAutoCommit(false);
            holder.createStatement().execute("CREATE TABLE t(a)");
            FutureTask<Boolean> write =
                    new FutureTask<>(() -> waiter.createStatement().execute("CREATE TABLE u(a)"));
            long[] id = {DaemonThreads.start("waiter", write).getId()};
            AtomicReference<ThreadInfo> seen = new AtomicReference<>();
            Polling.await("the wait", () -> {
                seen.set(ManagementFactory.getThreadMXBean().getThreadInfo(id, true, false)[0]);
                return seen.get().getThreadState().name().endsWith("WAITING");
            });
            holder.rollback();
            write.get(30, TimeUnit.SECONDS);

            assertThat(seen.get().getLockedMonitors()).isEmpty();
        }
    }

    @Test
    void aFollowerNamesTheApiThatChangesTheMembership() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(directory, config -> {}).startAll()) {
            assertThatThrownBy(cluster.member(cluster.follower()).membership().demote(1)::join)
                    .hasMessageContaining("memberOrders()")
                    .cause()
                    .isInstanceOfSatisfying(
                            DatastoreException.class,
                            e -> assertThat(e.kind()).isEqualTo(DatastoreException.Kind.MEMBERSHIP));
        }
    }
}
