package io.quorlite.locks;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.locks.internal.LocalDeadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A lease that is renewed automatically until it is closed or lost, like a session of etcd's client. Create it with
 * {@link Locks#lease}. Thread-safe.
 *
 * <p>The lease is lost if it is revoked, or if no renewal succeeds in time. This process measures that time on its own
 * monotonic clock, and gives the lease up before the cluster can expire it. A loss is permanent.
 */
public final class RenewingLease implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(RenewingLease.class);

    /**
     * The number of renewals sent per TTL. Four of them fall before the local deadline, at which this process gives the
     * lease up.
     */
    private static final int RENEWALS_PER_TTL = 5;

    private record End(DatastoreException reason, boolean lost) {}

    private final StoreClient store;
    private final long id;
    private final long ttlSeconds;
    private final LocalDeadline deadline;
    private final CompletableFuture<End> end = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable DatastoreException renewalFailure;
    private volatile @Nullable Future<?> deadlineCheck;

    private RenewingLease(StoreClient store, long id, long ttlSeconds, long sentNanos) {
        this.store = store;
        this.id = id;
        this.ttlSeconds = ttlSeconds;
        this.deadline = new LocalDeadline(ttlSeconds, sentNanos, System::nanoTime);
    }

    static RenewingLease grant(StoreClient store, Duration ttl) throws InterruptedException {
        if (ttl.isNegative() || ttl.isZero()) {
            throw new IllegalArgumentException("a lease's TTL must be positive: " + ttl);
        }
        long sentNanos = System.nanoTime();
        LeaseStatus granted =
                LockThreads.await(store.grantLease(0, ttl.minusNanos(1).toSeconds() + 1));
        long intervalNanos = TimeUnit.SECONDS.toNanos(granted.grantedTtlSeconds()) / RENEWALS_PER_TTL;
        if (System.nanoTime() - sentNanos > intervalNanos) { // the grant was slow (e.g. no leader), so renew at once
            sentNanos = System.nanoTime();
            if (LockThreads.await(store.keepLeaseAlive(granted.id())) == 0) {
                throw notFound(granted.id());
            }
        }
        RenewingLease lease = new RenewingLease(store, granted.id(), granted.grantedTtlSeconds(), sentNanos);
        lease.start(intervalNanos);
        return lease;
    }

    private void start(long intervalNanos) {
        // A renewal does not wait for the previous one, which may have gone to a leader that hangs.
        Future<?> renewals = LockThreads.REQUESTS.scheduleWithFixedDelay(
                this::renew, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
        LockThreads.DEADLINES.execute(this::checkDeadline);
        var unused = end.thenRunAsync(
                () -> {
                    renewals.cancel(false);
                    Future<?> check = deadlineCheck;
                    if (check != null) {
                        check.cancel(false);
                    }
                },
                LockThreads.DEADLINES);
    }

    private void renew() {
        if (!isAlive()) {
            return;
        }
        long sentNanos = System.nanoTime();
        var unused = store.keepLeaseAlive(id)
                .whenCompleteAsync(
                        (seconds, failure) -> {
                            // Keep renewing after any failure: even STOPPED may be temporary, if it comes from a leader
                            // that is shutting down.
                            renewalFailure = failure == null ? null : LockThreads.asDatastoreException(failure);
                            if (failure == null && seconds > 0) {
                                deadline.renewed(sentNanos);
                            } else if (failure == null) {
                                lose(notFound(id));
                            }
                        },
                        LockThreads.DEADLINES);
    }

    private void checkDeadline() {
        if (isAlive()) {
            deadlineCheck = LockThreads.DEADLINES.schedule(
                    this::checkDeadline, deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private static DatastoreException notFound(long id) {
        return new DatastoreException(
                Kind.LEASE_NOT_FOUND, "lease " + Long.toHexString(id) + " has expired or was revoked");
    }

    /** Returns the lease's id, with which a put attaches a key to the lease. */
    public long id() {
        return id;
    }

    /**
     * Returns whether the lease is neither lost nor closed. Reads only the local clock, so the result is false straight
     * after a long pause of this process, even before the callbacks have run.
     */
    public boolean isAlive() {
        if (!end.isDone() && deadline.remainingNanos() <= 0) {
            DatastoreException failure = renewalFailure;
            lose(new DatastoreException(
                    Kind.TIMEOUT,
                    "lease " + Long.toHexString(id) + " was not renewed in time for its TTL of " + ttlSeconds + " s: "
                            + (failure == null
                                    ? "this member cannot reach a quorum, or this process was paused"
                                    : failure.getMessage())));
        }
        return !end.isDone();
    }

    /**
     * Registers a callback that is called once, with the reason, if the lease is lost or has already been lost. Closing
     * the lease is not a loss. Each callback runs on a new thread, so it may block and may call the store.
     */
    public void onLost(Consumer<? super DatastoreException> callback) {
        Objects.requireNonNull(callback, "callback");
        var unused = end.thenAcceptAsync(
                ended -> {
                    if (ended.lost()) {
                        DaemonThreads.start("quorlite-lease-lost", () -> callback.accept(ended.reason()));
                    }
                },
                LockThreads.DEADLINES);
    }

    /**
     * Stops the renewals and reports the loss. Does not revoke the lease, because the owner may still be stopping its
     * work.
     */
    void lose(Throwable reason) {
        end.complete(new End(LockThreads.asDatastoreException(reason), true));
    }

    /** Returns a future that completes with the reason when the lease is lost or closed. */
    CompletableFuture<DatastoreException> ended() {
        return end.thenApply(End::reason);
    }

    /**
     * Stops the renewals and revokes the lease, which deletes its keys. Blocks for at most the request timeout, and not
     * at all if the lease is lost. If the revocation fails, the lease expires after its TTL. Idempotent.
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        var reason = new DatastoreException(Kind.LEASE_NOT_FOUND, "lease " + Long.toHexString(id) + " was closed");
        boolean wasAlive = isAlive() && end.complete(new End(reason, false));
        CompletableFuture<Long> revoked = store.revokeLease(id);
        Throwable failure =
                wasAlive ? revoked.handle((revision, error) -> error).join() : null;
        if (failure != null && LockThreads.asDatastoreException(failure).kind() != Kind.LEASE_NOT_FOUND) {
            LOG.info(
                    "cannot revoke a closed lease, so it expires after its TTL lease={}: {}",
                    Long.toHexString(id),
                    LockThreads.asDatastoreException(failure).getMessage());
        }
    }
}
