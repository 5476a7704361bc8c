package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.kv.read.AppliedBarriers;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.replication.ReplicationStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The barrier of a linearizable read: waits until this member's replica of a database has applied the read index. */
record QuorumBarrier(AppliedBarriers barriers, SqlDatabase database) implements ReadBarrier {
    @Override
    public void await() throws SqlFailure {
        database.awaitApplied(readIndex(barriers.passIndex()));
    }

    /** Lets a query on the leader run during the heartbeat round, because the leader already knows the read index. */
    @Override
    public Confirmation begin() throws SqlFailure {
        ReplicationStatus leader = barriers.caughtUpLeader();
        if (leader == null) {
            return ReadBarrier.super.begin();
        }
        CompletableFuture<Long> barrier = barriers.passIndex();
        database.awaitApplied(leader.commitIndex());
        return () -> {
            long index = readIndex(barrier);
            boolean confirmed = barriers.stillLeads(leader.term());
            database.awaitApplied(confirmed ? leader.commitIndex() : index);
            return confirmed;
        };
    }

    private static long readIndex(CompletableFuture<Long> barrier) throws SqlFailure {
        try {
            return barrier.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        } catch (ExecutionException e) {
            DatastoreException error = ExceptionMapper.of(e);
            if (error.kind() == DatastoreException.Kind.LEADER_CHANGED) {
                throw SqlFailure.leaderChanged();
            }
            boolean temporary = switch (error.kind()) {
                case TIMEOUT, OVERLOADED -> true;
                default -> false;
            };
            throw new SqlFailure(
                    temporary ? SqlFailure.Kind.CONFLICT : SqlFailure.Kind.UNAVAILABLE,
                    String.valueOf(error.getMessage()));
        }
    }
}
