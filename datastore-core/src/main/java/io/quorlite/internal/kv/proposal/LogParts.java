package io.quorlite.internal.kv.proposal;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.read.LeaderRetries;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.replication.ReplicationStatus;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The components through which a member uses the Raft log: proposals, linearizable reads and the applied index.
 *
 * @param retries retries read-only calls that need the leader
 * @param recent the cached Raft status, at most 100 ms old; querying it for every request would be too expensive
 */
public record LogParts(
        Replication replication,
        AppliedIndex applied,
        LeaderRetries retries,
        AppliedBarriers barriers,
        Proposer proposer,
        UndeliveredResults undelivered,
        Failover failover,
        Recent recent) {
    /** A mutable holder of the cached Raft status. */
    static final class Recent {
        volatile ReplicationStatus status;

        Recent(ReplicationStatus status) {
            this.status = status;
        }
    }

    /**
     * Creates the components on top of {@code replication}.
     *
     * @param position supplies the database's applied index and term
     * @param origin a random id of this process run, which identifies its proposals in the log
     */
    public static LogParts over(
            Replication replication, StorePosition position, long origin, long timeoutNanos, LongSupplier nanoClock) {
        AppliedIndex applied = new AppliedIndex(position.appliedIndex(), position.appliedTerm());
        LeaderRetries retries = new LeaderRetries(timeoutNanos, nanoClock);
        Failover failover = new Failover(replication, nanoClock);
        return new LogParts(
                replication,
                applied,
                retries,
                new AppliedBarriers(replication, applied, retries),
                new Proposer(replication, failover, origin, timeoutNanos, nanoClock),
                new UndeliveredResults(),
                failover,
                new Recent(replication.status()));
    }

    public ReplicationStatus status() {
        return recent.status;
    }

    public void tick() {
        recent.status = replication.status();
        if (status().leaderId() != 0) {
            proposer.leaderKnown();
        }
        proposer.expire();
        failover.requests().tick();
        retries.tick();
    }

    /** Makes the outcome of all sent writes unknown, because a snapshot may contain them. */
    public void entriesSkipped() {
        proposer.failSentAsUnknown();
        failover.receipts().entriesSkipped();
    }

    /** Compacts the Raft log, retrying while another compaction is in progress. */
    public CompletableFuture<Void> compact() {
        return retries.call(replication::compactLog, Set.of(DatastoreException.Kind.OVERLOADED));
    }

    public void stop(DatastoreException reason) {
        proposer.stop(reason);
        failover.stop();
        retries.stop(reason);
        applied.stop(reason);
    }
}
