package io.quorlite.internal.kv.lease;

import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseDeadlines;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks lease deadlines while this member is the leader, like etcd's lessor. It proposes the revocation of expired
 * leases and checkpoints of long leases' remaining TTL, and handles members' lease requests. All changes go through the
 * Raft log, so no replica's state depends on its clock.
 *
 * <p>Thread-safe. The apply thread calls {@link #promote}, {@link #demote}, {@link #granted} and {@link #revoked}; the
 * timer calls {@link #tick}.
 */
public final class LeaseKeeper {
    /** The revocation limit per 500 ms tick, which matches etcd's 1,000 per second. */
    static final int REVOKES_PER_TICK_MAX = 500;

    public static final long TICK_MILLIS = 500;
    private static final int CHECKPOINTS_PER_TICK_MAX = 1_000;

    private final Replication replication;
    private final AppliedBarriers barriers;
    private final Proposer proposer;
    private final Supplier<LeaseTable> table;
    private final long extendMillis;
    private final LongSupplier nanoClock;
    private final LeaseDeadlines deadlines = new LeaseDeadlines();

    /**
     * By lease id, the futures on which renewals of an already expired lease wait until that lease's revocation is
     * applied.
     */
    private final Map<Long, CompletableFuture<Void>> pendingRevocations = new ConcurrentHashMap<>();

    private final LongAdder renewed = new LongAdder();
    private final LongAdder expired = new LongAdder();

    private volatile long term; // the term in which this member leads, or 0

    /** @param table supplies the current lease table, which is a new object after a snapshot is installed */
    public LeaseKeeper(
            Replication replication,
            AppliedBarriers barriers,
            Proposer proposer,
            Supplier<LeaseTable> table,
            long extendMillis,
            LongSupplier nanoClock) {
        this.replication = replication;
        this.barriers = barriers;
        this.proposer = proposer;
        this.table = table;
        this.extendMillis = extendMillis;
        this.nanoClock = nanoClock;
    }

    public void promote(long newTerm) {
        deadlines.promote(table.get().all(), nowMillis(), extendMillis);
        term = newTerm;
    }

    public void demote() {
        term = 0;
        deadlines.demote();
        pendingRevocations.keySet().forEach(this::completeRevocationWait); // waiting renewals retry at the new leader
    }

    /** Discards the expiry times of all leases, because the database is about to be replaced by a backup. */
    public void pause() {
        deadlines.demote();
    }

    /** Restarts the deadlines of all leases after the database was replaced, if this member is the leader. */
    public void resume() {
        pendingRevocations.keySet().forEach(this::completeRevocationWait);
        if (term != 0) {
            deadlines.promote(table.get().all(), nowMillis(), extendMillis);
        }
    }

    /** Starts the expiry countdown of a lease after its grant was applied. */
    public void granted(Lease lease) {
        deadlines.granted(lease, nowMillis());
    }

    /** Returns the lease ids ordered by expiry if this member is the leader, and in the given order otherwise. */
    public List<Long> byExpiry(List<Long> leaseIds) {
        return deadlines.byExpiry(leaseIds);
    }

    /** Stops tracking a lease's expiry after its revocation was applied. */
    public void revoked(long leaseId) {
        deadlines.revoked(leaseId);
        completeRevocationWait(leaseId);
    }

    /**
     * Proposes the revocation of expired leases, and the checkpoints of remaining TTLs that are due. Does nothing
     * unless this member is the leader. Call it every {@link #TICK_MILLIS}.
     */
    public void tick() {
        long leaderTerm = term;
        if (leaderTerm == 0 || !leadsIn(leaderTerm)) {
            return;
        }
        for (long expiredId : deadlines.expired(nowMillis(), REVOKES_PER_TICK_MAX)) {
            // Ignore a failed proposal: either a later tick finds the lease expired and retries, or the lease no longer
            // exists.
            var unused = proposer.proposeInTerm(new Command.LeaseRevoke(expiredId), leaderTerm)
                    .thenAccept(outcome -> {
                        if (outcome instanceof Outcome.LeaseRevoked) {
                            expired.increment();
                        }
                    });
        }
        List<Lease> due = deadlines.dueCheckpoints(nowMillis(), CHECKPOINTS_PER_TICK_MAX);
        if (!due.isEmpty()) {
            // proposeInTerm never resends, so this checkpoint cannot end up in the log after a newer one.
            proposer.proposeInTerm(
                    new Command.LeaseCheckpoint(due.stream()
                            .map(lease -> new Command.LeaseCheckpoint.Remaining(lease.id(), lease.remainingSeconds()))
                            .toList()),
                    leaderTerm);
            deadlines.checkpointsProposed(due);
        }
    }

    /**
     * Handles a lease renewal or TTL query that a member sent to the leader, and completes with the encoded response.
     * The response is "not the leader" if this member cannot confirm its leadership.
     */
    public CompletableFuture<byte[]> handle(LeaseRequest request) {
        long leaderTerm = term;
        return withConfirmedLeadership(leaderTerm, () -> handleAsLeader(request, leaderTerm))
                .exceptionally(failure -> LeaseRequest.notLeader());
    }

    /**
     * Runs {@code then} if this member is still the leader in term {@code leaderTerm}, and otherwise responds "not the
     * leader".
     *
     * <p>It obtains a Raft read index, waits until that index is applied, and checks the term again. A current leader
     * gets the index only after a quorum confirms its leadership. A deposed leader gets the index from its successor,
     * and sees the newer term before it has applied the index.
     */
    private CompletableFuture<byte[]> withConfirmedLeadership(
            long leaderTerm, Supplier<CompletableFuture<byte[]>> then) {
        if (leaderTerm == 0 || !leadsIn(leaderTerm)) {
            return CompletableFuture.completedFuture(LeaseRequest.notLeader());
        }
        return barriers.passOnce()
                .thenCompose(passed ->
                        leadsIn(leaderTerm) ? then.get() : CompletableFuture.completedFuture(LeaseRequest.notLeader()));
    }

    private CompletableFuture<byte[]> handleAsLeader(LeaseRequest request, long leaderTerm) {
        return switch (request.kind()) {
            case RENEW -> renew(request.leaseId(), leaderTerm);
            case TIME_TO_LIVE -> CompletableFuture.completedFuture(timeToLive(request.leaseId()));
        };
    }

    private CompletableFuture<byte[]> renew(long leaseId, long leaderTerm) {
        long ttlSeconds = deadlines.renew(leaseId, nowMillis());
        if (ttlSeconds != LeaseDeadlines.CHECKPOINTED) {
            return renewal(leaseId, ttlSeconds);
        }
        // The log holds a checkpoint of this lease's remaining TTL. Clear it before renewing, or the next leader would
        // start from that stale value. Clearing takes time, so confirm leadership again afterwards.
        var fullTtl = new Command.LeaseCheckpoint.Remaining(leaseId, 0);
        return proposer.proposeInTerm(new Command.LeaseCheckpoint(List.of(fullTtl)), leaderTerm)
                .thenCompose(reset -> withConfirmedLeadership(
                        leaderTerm, () -> renewal(leaseId, deadlines.renewAfterReset(leaseId, nowMillis()))));
    }

    /** Converts the result of {@code LeaseDeadlines.renew}, a TTL or a status code, to a response. */
    private CompletableFuture<byte[]> renewal(long leaseId, long ttlSeconds) {
        if (ttlSeconds == LeaseDeadlines.NOT_LEADING || ttlSeconds == LeaseDeadlines.CHECKPOINTING) {
            return CompletableFuture.completedFuture(LeaseRequest.notLeader());
        }
        if (ttlSeconds == LeaseDeadlines.EXPIRED) {
            return awaitRevocation(leaseId)
                    .thenApply(ended ->
                            LeaseRequest.notLeader()); // makes the requester retry and find that the lease is gone
        }
        if (ttlSeconds > 0) {
            renewed.increment();
        }
        return CompletableFuture.completedFuture(LeaseRequest.encodeTtl(ttlSeconds));
    }

    private byte[] timeToLive(long leaseId) {
        Lease lease = table.get().find(leaseId);
        long remaining = deadlines.remainingSeconds(leaseId, nowMillis());
        if (remaining == LeaseDeadlines.NOT_LEADING) {
            return LeaseRequest.notLeader();
        }
        if (lease == null || remaining == LeaseDeadlines.EXPIRED) {
            return LeaseRequest.encodeStatus(new LeaseStatus(leaseId, 0, -1, List.of()));
        }
        return LeaseRequest.encodeStatus(new LeaseStatus(leaseId, lease.ttlSeconds(), remaining, List.of()));
    }

    /** Completes when the revocation of an expired lease is applied, or when this member loses leadership. */
    private CompletableFuture<Void> awaitRevocation(long leaseId) {
        CompletableFuture<Void> end = pendingRevocations.computeIfAbsent(leaseId, id -> new CompletableFuture<>());
        if (!table.get().exists(leaseId) || !deadlines.isLeading()) {
            completeRevocationWait(leaseId); // revocation or loss of leadership came before the wait was registered
        }
        return end;
    }

    private void completeRevocationWait(long leaseId) {
        CompletableFuture<Void> end = pendingRevocations.remove(leaseId);
        if (end != null) {
            end.complete(null);
        }
    }

    /** Returns the number of renewals that this member handled as leader. */
    public long renewed() {
        return renewed.sum();
    }

    /** Returns the number of expired leases that this member revoked as leader. */
    public long expired() {
        return expired.sum();
    }

    private boolean leadsIn(long expectedTerm) {
        ReplicationStatus status = replication.status();
        return status.isLeader() && status.term() == expectedTerm && term == expectedTerm;
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong());
    }
}
