package io.quorlite.locks;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a former holder cannot write. The test is in this package so that it can pause {@link LockThreads}. */
@Full
@RealTime
@SafetyVerdict
@Timeout(400)
class FencingTest {
    private static final Duration SHORT_TTL = Duration.ofSeconds(2);
    private static final Duration LONG_TTL = Duration.ofMinutes(10);
    private static final String FENCE =
            "INSERT INTO fence VALUES ('billing', ?) ON CONFLICT DO UPDATE SET token = excluded.token WHERE token <= excluded.token";

    @RegisterExtension
    static final ClusterExtension CLUSTER = ClusterExtension.ofThree();

    private enum Fault {
        PARTITION,
        PAUSE,
        PARTITION_OF_RAFT_LEADER,
        PARTITION_AND_PAUSE
    }

    /**
     * One acquisition of the lock. The holder's thread stops between its check and its write while {@code resumed} is
     * pending.
     */
    private static final class Holder {
        final TestMember member;
        final FencedLock lock;
        final CompletableFuture<DatastoreException> lost = new CompletableFuture<>();
        volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
        volatile boolean paused;
        volatile boolean wrote;
        volatile boolean finished;

        Holder(TestMember member, FencedLock lock) {
            this.member = member;
            this.lock = lock;
            lock.onLost(lost::complete);
        }
    }

    private final List<Holder> holders = new CopyOnWriteArrayList<>();
    private final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicBoolean running = new AtomicBoolean(true);

    /**
     * Every holder also writes without the guard. Those writes show that the faults and the check expose former
     * holders.
     */
    @Test
    void guardedWriteIsNeverAcceptedFromAFormerHolder() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> workers = new ArrayList<>();
            CLUSTER.members().forEach(member -> workers.add(threads.submit(() -> work(member))));
            for (int round = 0; round < Math.max(Fault.values().length, Effort.of(24)); round++) {
                inject(Fault.values()[round % Fault.values().length]);
            }
            running.set(false);
            for (Future<?> worker : workers) {
                worker.get();
            }
        } finally {
            running.set(false);
            holders.forEach(holder -> holder.resumed.complete(null));
            threads.shutdownNow();
        }

        assertThat(keys("guarded/", 0)).isNotEmpty();
        assertThat(writesOfFormerHolders("guarded/")).isEmpty();
        assertThat(writesOfFormerHolders("unguarded/")).isNotEmpty();
        assertThat(overlaps).isEmpty();
    }

    private Void work(TestMember member) throws InterruptedException {
        while (running.get()) {
            try (FencedLock lock = Locks.of(member.store()).lock("lock", SHORT_TTL)) {
                holders.stream()
                        .filter(other -> other.lock.fencingToken() < lock.fencingToken() && other.lock.isHeld())
                        .forEach(other -> overlaps.add(other.lock.fencingToken() + " and " + lock.fencingToken()));
                Holder holder = new Holder(member, lock);
                holders.add(holder);
                writeWhileHeld(holder);
            } catch (DatastoreException e) {
                Thread.sleep(20);
            }
        }
        return null;
    }

    private void writeWhileHeld(Holder holder) throws InterruptedException {
        while (running.get() && holder.lock.isHeld()) {
            CompletableFuture<Void> resumed = holder.resumed;
            holder.paused = !resumed.isDone();
            resumed.join();
            try { // not FencedLock.write, whose own check of the clock would come after the pause
                CompletableFuture.allOf(
                                write(holder, "guarded/", List.of(holder.lock.guard())),
                                write(holder, "unguarded/", List.of()))
                        .join();
                holder.wrote = true;
            } catch (CompletionException e) {
                // the history shows whether the writes were applied
            }
            Thread.sleep(20);
        }
        holder.finished = true;
    }

    private CompletableFuture<?> write(Holder holder, String prefix, List<Compare> conditions) {
        Op put = Op.Put.of(
                Bytes.utf8(prefix + writes.incrementAndGet()), Bytes.utf8(Long.toString(holder.lock.fencingToken())));
        return holder.member.store().txn(new Txn(conditions, List.of(put), List.of()), ReadLevel.LINEARIZABLE);
    }

    private void inject(Fault fault) {
        CLUSTER.awaitServing();
        Holder former = awaitHolderAfter(0);
        if (fault == Fault.PARTITION_OF_RAFT_LEADER && CLUSTER.leader() != former.member) {
            long id = former.member.store().status().replication().memberId();
            CLUSTER.leader().store().transferLeadership(id).join();
        }
        if (fault == Fault.PAUSE || fault == Fault.PARTITION_AND_PAUSE) {
            former.resumed = new CompletableFuture<>();
            await("the holder to pause", () -> former.paused || former.finished);
        }
        if (fault == Fault.PAUSE) {
            pauseLockThreadsUntilExpiry(former.lock);
        } else {
            CLUSTER.cutOff(former.member);
        }
        await("the callback, without a message from the cluster", former.lost::isDone);
        awaitHolderAfter(former.lock.fencingToken());
        CLUSTER.heal();
        CLUSTER.awaitServing();
        former.resumed.complete(null);
        await("the former holder's last write", () -> former.finished);
    }

    /** Stops the renewals and the timer, as a pause of the whole process would. */
    private void pauseLockThreadsUntilExpiry(FencedLock lock) {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        LockThreads.REQUESTS.execute(resumed::join);
        LockThreads.DEADLINES.execute(resumed::join);
        try {
            await("the lease to expire", () -> keys("lock/", 0).stream().noneMatch(kv -> kv.lease() == lock.leaseId()));
            assertThat(lock.isHeld()).as("held after the lease has expired").isFalse();
        } finally {
            resumed.complete(null);
        }
    }

    /**
     * Waits for a holder that has written and has a token above {@code token}. Does not call the lock, which would
     * check its clock.
     */
    private Holder awaitHolderAfter(long token) {
        List<Holder> found = new ArrayList<>();
        await(
                "a holder after token " + token,
                () -> found.addAll(holders.stream()
                        .filter(holder -> holder.lock.fencingToken() > token && holder.wrote && !holder.lost.isDone())
                        .toList()));
        return found.get(found.size() - 1);
    }

    /** Returns the writes whose token is not that of the queue's first key at the write's revision. */
    private static List<KeyValue> writesOfFormerHolders(String prefix) {
        return keys(prefix, 0).stream()
                .filter(write -> Long.parseLong(new String(write.value().toByteArray(), StandardCharsets.UTF_8))
                        != keys("lock/", write.modRevision()).stream()
                                .mapToLong(KeyValue::createRevision)
                                .min()
                                .orElse(0))
                .toList();
    }

    private static List<KeyValue> keys(String prefix, long revision) {
        Op.Range range = Op.Range.of(KeyRange.prefix(Bytes.utf8(prefix)), revision, 0);
        return CLUSTER.leader()
                .store()
                .range(range, ReadLevel.LINEARIZABLE)
                .join()
                .kvs();
    }

    @Test
    void writeInFlightIsRejectedIfTheLockChangedHands() throws Exception {
        Datastore connected = CLUSTER.leader().store();
        TestMember isolated = CLUSTER.follower();
        try (FencedLock former = Locks.of(isolated.store()).lock("in-flight", LONG_TTL)) {
            CLUSTER.cutOff(isolated);
            connected.revokeLease(former.leaseId()).join();
            try (FencedLock next = Locks.of(connected).lock("in-flight", LONG_TTL)) {
                assertThat(former.isHeld()).as("the member cannot know yet").isTrue();
                CompletableFuture<?> late = former.write(Op.Put.of(Bytes.utf8("late"), Bytes.EMPTY));
                CLUSTER.heal();

                assertThatThrownBy(late::join).hasCauseInstanceOf(DatastoreException.class);
                assertThat(keys("late", 0)).isEmpty();
                assertThat(next.isHeld()).isTrue();
            }
        }
    }

    @Test
    void holderKeepsItsLockIfTheRaftLeaderHangs() throws Exception {
        Datastore store = CLUSTER.follower().store();
        try (FencedLock lock = Locks.of(store).lock("kept", Duration.ofSeconds(5))) {
            long unrenewed = store.grantLease(0, 5).join().id();
            CLUSTER.cutOff(CLUSTER.leader());

            await(
                    "a lease of the same TTL to expire",
                    () -> !store.leases()
                            .exceptionally(noLeader -> List.of(unrenewed))
                            .join()
                            .contains(unrenewed));
            lock.write(Op.Put.of(Bytes.utf8("written"), Bytes.EMPTY)).join();
        }
    }

    @Test
    void documentedSqlFenceRejectsAFormerHolderThatPausedInsideItsTransaction() throws Exception {
        assertThat(Files.readString(Path.of("../../docs/guides/locks.md"))).contains(FENCE);
        Datastore one = CLUSTER.follower().store();
        Datastore other = CLUSTER.leader().store();
        try (FencedLock former = Locks.of(one).lock("billing", LONG_TTL);
                Connection paused = one.databases().dataSource("app").getConnection();
                Connection current = other.databases().dataSource("app").getConnection();
                Statement statement = current.createStatement()) {
            statement.execute("CREATE TABLE fence(name TEXT PRIMARY KEY, token INTEGER)");
            paused.setAutoCommit(false);
            assertThat(passesFence(paused, former)).isTrue();

            other.revokeLease(former.leaseId()).join();
            try (FencedLock next = Locks.of(other).lock("billing", LONG_TTL)) {
                assertThat(passesFence(current, next)).isTrue(); // preempts the idle transaction

                assertThatThrownBy(paused::commit)
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(e.getSQLState()).isEqualTo("40001"));
                paused.rollback();
                assertThat(passesFence(paused, former)).isFalse();
                paused.rollback();
                assertThat(passesFence(current, next)).isTrue();
            }
        }
    }

    private static boolean passesFence(Connection connection, FencedLock lock) throws SQLException {
        try (PreparedStatement fence = connection.prepareStatement(FENCE)) {
            fence.setLong(1, lock.fencingToken());
            return fence.executeUpdate() == 1;
        }
    }
}
