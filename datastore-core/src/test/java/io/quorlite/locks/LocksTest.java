package io.quorlite.locks;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the API on a single-node cluster. {@code FencingTest}, in the test kit's module, adds partitions and pauses.
 */
@Timeout(60)
@RealTime
class LocksTest {
    private static final Duration LONG_TTL = Duration.ofMinutes(10);
    private static final Duration SHORT_TTL = Duration.ofSeconds(2);
    private static final Op.Put PUT = Op.Put.of(Bytes.utf8("data"), Bytes.utf8("written"));

    @TempDir
    Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private MemberStore store;
    private Locks locks;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
        locks = Locks.of(store);
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        store.close();
    }

    @Test
    void waitersAcquireInOrderWithRisingTokens() throws Exception {
        FencedLock first = locks.lock("l", LONG_TTL);
        Future<FencedLock> second = enqueue();
        Future<FencedLock> third = enqueue();
        assertThat(second).isNotDone();

        first.close();
        assertThat(first.isHeld()).isFalse();
        assertThat(second.get().fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(third).isNotDone();

        second.get().close();
        assertThat(third.get().fencingToken()).isGreaterThan(second.get().fencingToken());
        third.get().close();
        assertThat(store.leases().get()).isEmpty();
    }

    @Test
    void tryLockTakesOnlyAFreeLockAndLeavesNothingBehind() throws Exception {
        try (FencedLock lock = locks.tryLock("l", LONG_TTL, Duration.ZERO).orElseThrow()) {
            assertThat(locks.tryLock("l", LONG_TTL, Duration.ZERO)).isEmpty();
            assertThat(locks.tryLock("l", LONG_TTL, Duration.ofMillis(20))).isEmpty();

            assertThat(keys("l/")).hasSize(1);
            assertThat(store.leases().get()).containsExactly(lock.leaseId());
        }
    }

    @Test
    void interruptedWaiterLeavesTheQueue() throws Exception {
        try (FencedLock lock = locks.lock("l", LONG_TTL)) {
            enqueue().cancel(true);

            await("the waiter's lease to end", () -> store.leases().get().equals(List.of(lock.leaseId())));
            assertThat(keys("l/")).hasSize(1);
        }
    }

    @Test
    void waiterFailsIfItsLeaseIsRevoked() throws Exception {
        try (FencedLock lock = locks.lock("l", LONG_TTL)) {
            Future<FencedLock> waiter = enqueue();
            for (long lease : store.leases().get()) {
                if (lease != lock.leaseId()) {
                    store.revokeLease(lease).get();
                }
            }
            assertThatThrownBy(waiter::get).hasCauseInstanceOf(DatastoreException.class);
        }
    }

    @Test
    void deletingTheKeyLosesTheLockEvenAfterACompaction() throws Exception {
        try (FencedLock lock = locks.lock("l", LONG_TTL)) {
            store.compact(lock.write(PUT).get().revision(), false).get();
            assertThat(lock.isHeld()).isTrue();

            store.delete(new Op.DeleteRange(KeyRange.all(), false)).get();

            assertThat(loss(lock).get().kind()).isEqualTo(Kind.KEY_NOT_FOUND);
            assertThat(loss(lock).get()).as("a callback after the loss").isNotNull();
            assertThat(lock.isHeld()).isFalse();
            assertNotHeld(lock);
            assertThat(keys("data")).isEmpty();
        }
    }

    @Test
    void guardStaysFalseIfTheKeyIsCreatedAgain() throws Exception {
        FencedLock lock = locks.lock("l", LONG_TTL);
        Bytes key = keys("l/").get(0).key();
        Txn guarded = new Txn(List.of(lock.guard()), List.of(PUT), List.of());
        assertThat(store.txn(guarded, ReadLevel.LINEARIZABLE).get().succeeded()).isTrue();

        lock.close();
        store.put(Op.Put.of(key, Bytes.EMPTY)).get();

        assertThat(store.txn(guarded, ReadLevel.LINEARIZABLE).get().succeeded()).isFalse();
    }

    @Test
    void blockedCallbackDelaysNeitherTheStoreNorOtherCallbacks() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (FencedLock lock = locks.lock("l", LONG_TTL)) {
            lock.onLost(reason -> {
                store.put(PUT).join();
                entered.complete(null);
                unblocked.join();
            });
            store.revokeLease(lock.leaseId()).get();
            entered.get();

            try (FencedLock next = locks.lock("l", LONG_TTL)) {
                store.revokeLease(next.leaseId()).get();
                assertThat(loss(next).get()).isNotNull();
            }
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    void closingTheStoreLosesLocksButNotReleasedOnes() throws Exception {
        FencedLock released = locks.lock("l", LONG_TTL);
        CompletableFuture<DatastoreException> releasedLoss = loss(released);
        released.close();
        released.close();
        assertNotHeld(released);
        FencedLock held = locks.lock("l", LONG_TTL);
        Future<FencedLock> waiter = enqueue();

        store.close();

        assertThat(loss(held).get().kind()).isEqualTo(Kind.STOPPED);
        assertThatThrownBy(waiter::get).hasCauseInstanceOf(DatastoreException.class);
        assertThat(releasedLoss).isNotDone();
        held.close();
    }

    @Test
    void electedLeaderPublishesItsValueUntilItResigns() throws Exception {
        assertThat(locks.leader("e").get()).isEmpty();
        try (ElectedLeader leader = locks.campaign("e", LONG_TTL, Bytes.utf8("first"))) {
            assertThat(locks.leader("e").get().orElseThrow().value()).isEqualTo(Bytes.utf8("first"));

            leader.proclaim(Bytes.utf8("second")).get();

            KeyValue published = locks.leader("e").get().orElseThrow();
            assertThat(published.value()).isEqualTo(Bytes.utf8("second"));
            assertThat(published.createRevision()).isEqualTo(leader.fencingToken());
            assertThat(leader.write(PUT).get().succeeded()).isTrue();
        }
        assertThat(locks.leader("e").get()).isEmpty();
    }

    @Test
    void rejectsInvalidArgumentsAndRoundsTheTtlUp() throws Exception {
        assertThatIllegalArgumentException().isThrownBy(() -> locks.lock("", LONG_TTL));
        assertThatIllegalArgumentException().isThrownBy(() -> locks.lease(Duration.ZERO));
        assertThatThrownBy(() -> locks.lease(Duration.ofSeconds(Long.MAX_VALUE)))
                .isInstanceOfSatisfying(
                        DatastoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.LEASE_TTL_TOO_LARGE));
        assertThat(store.leases().get()).isEmpty();

        try (RenewingLease lease = locks.lease(Duration.ofMillis(60_001))) {
            assertThat(store.leaseTimeToLive(lease.id(), false).get().grantedTtlSeconds())
                    .isEqualTo(61);
        }
    }

    @Test
    @Full
    void leaseOutlivesItsTtlUntilItIsRevoked() throws Exception {
        try (RenewingLease lease = locks.lease(SHORT_TTL)) {
            store.put(Op.Put.of(PUT.key(), PUT.value(), lease.id())).get();
            long unrenewed =
                    store.grantLease(0, SHORT_TTL.toSeconds() + 1).get().id();
            await("a longer lease to expire", () -> !store.leases().get().contains(unrenewed));
            assertThat(lease.isAlive()).isTrue();
            assertThat(keys("data")).hasSize(1);

            CompletableFuture<DatastoreException> loss = new CompletableFuture<>();
            lease.onLost(loss::complete);
            store.revokeLease(lease.id()).get();

            assertThat(loss.get().kind()).isEqualTo(Kind.LEASE_NOT_FOUND);
        }
    }

    @Test
    @Full
    void lossIsReportedWhileAStoreCallBlocksTheRenewals() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (FencedLock lock = locks.lock("l", SHORT_TTL)) {
            LockThreads.REQUESTS.execute(unblocked::join);

            assertThat(loss(lock).get().kind()).isEqualTo(Kind.TIMEOUT);
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    @Full
    void restoreKeepsOnlyTheHolderThatIsFirstInTheBackup() throws Exception {
        Path backup = folder.resolve("backup.db");
        FencedLock kept = locks.lock("kept", LONG_TTL);
        FencedLock former = locks.lock("l", SHORT_TTL);
        Future<FencedLock> waiter = enqueue();
        store.backup(backup);
        former.close();
        FencedLock overtaken = waiter.get();
        FencedLock absent = locks.lock("absent", LONG_TTL);

        store.restoreCluster(backup, true, sent -> {});

        assertNotHeld(former);
        assertThat(loss(overtaken).get()).hasMessageContaining("a restore brought back an older key");
        assertThat(loss(absent).get().kind()).isEqualTo(Kind.KEY_NOT_FOUND);
        overtaken.close();
        try (FencedLock next = locks.lock("l", LONG_TTL)) { // after the restored lease of the former holder has expired
            assertThat(next.fencingToken()).isGreaterThan(absent.fencingToken());
        }
        assertThat(kept.write(PUT).get().succeeded()).isTrue();
        store.revokeLease(kept.leaseId()).get();
        assertThat(loss(kept).get().kind()).isEqualTo(Kind.KEY_NOT_FOUND);
    }

    /** Starts a thread that waits for the lock {@code l}, and returns after its key is in the queue. */
    private Future<FencedLock> enqueue() {
        int before = keys("l/").size();
        Future<FencedLock> waiter = threads.submit(() -> locks.lock("l", LONG_TTL));
        await("the waiter's key", () -> keys("l/").size() > before);
        return waiter;
    }

    private List<KeyValue> keys(String prefix) {
        return store.range(Op.Range.of(KeyRange.prefix(Bytes.utf8(prefix))), ReadLevel.LINEARIZABLE)
                .join()
                .kvs();
    }

    private static CompletableFuture<DatastoreException> loss(FencedLock lock) {
        CompletableFuture<DatastoreException> loss = new CompletableFuture<>();
        lock.onLost(loss::complete);
        return loss;
    }

    private static void assertNotHeld(FencedLock lock) {
        assertThatThrownBy(lock.write(PUT)::get)
                .cause()
                .isInstanceOfSatisfying(
                        DatastoreException.class, e -> assertThat(e.kind()).isEqualTo(Kind.KEY_NOT_FOUND));
    }
}
