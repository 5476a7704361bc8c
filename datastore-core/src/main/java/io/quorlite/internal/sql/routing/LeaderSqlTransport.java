package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.internal.kv.failover.CallReceipts;
import io.quorlite.internal.kv.failover.Failover;
import io.quorlite.internal.support.Futures;
import io.quorlite.jdbc.session.internal.remote.RecoveredOutcome;
import io.quorlite.jdbc.session.internal.remote.SqlTransport;
import io.quorlite.jdbc.session.internal.remote.SqlTransportException;
import io.quorlite.replication.ReplicationStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transport that sends an SQL session's messages to the current leader, where {@link LeaderSessions} hosts the
 * session. Thread-safe.
 */
public final class LeaderSqlTransport implements SqlTransport {
    /**
     * The size limit of an SQL message forwarded to the leader. It exceeds both the size limit of an SQL transaction
     * and the largest message that a member accepts from a remote client.
     */
    private static final int MESSAGE_BYTES_MAX = 10 << 20;

    private final Replication replication;
    private final long memberId;
    private final int timeoutMillis;
    private final Failover failover;
    private volatile CallReceipts.@Nullable TrackedCall call;

    /**
     * @param memberId this member's id
     * @param timeout the request timeout, which also limits the wait for a new leader
     */
    public LeaderSqlTransport(Replication replication, Failover failover, long memberId, Duration timeout) {
        this.failover = failover;
        this.replication = replication;
        this.memberId = memberId;
        this.timeoutMillis = (int) Math.min(Integer.MAX_VALUE, Math.max(2, timeout.toMillis()));
    }

    @Override
    public CompletableFuture<byte[]> send(byte[] message) {
        return sendInTerm(0, message);
    }

    @Override
    public CompletableFuture<byte[]> sendCall(long callId, byte[] message) {
        callEnded();
        long term = failover.term();
        if (term != 0) {
            call = failover.receipts().track(callId, term);
        }
        return sendInTerm(term, message);
    }

    @Override
    public RecoveredOutcome recoverOutcome() {
        CallReceipts.TrackedCall lost = call;
        return lost == null
                ? new RecoveredOutcome.Unknown()
                : lost.awaitOutcome(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
    }

    @Override
    public void callEnded() {
        CallReceipts.TrackedCall ended = call;
        call = null;
        if (ended != null) {
            ended.end();
        }
    }

    private CompletableFuture<byte[]> sendInTerm(long term, byte[] message) {
        if (isStopped()) {
            return CompletableFuture.failedFuture(new SqlTransportException(false, "this member is closed"));
        }
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        failover.requests()
                .askSql(new ForwardedSqlRequest(memberId, term, message).encode())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        reply.complete(response);
                    } else {
                        reply.completeExceptionally(transportError(Futures.unwrap(failure)));
                    }
                });
        return reply;
    }

    private boolean isStopped() {
        return replication.status().role() == ReplicationStatus.Role.STOPPED;
    }

    private SqlTransportException transportError(Throwable failure) {
        boolean notDelivered = failure instanceof ReplicationException refused
                && switch (refused.kind()) {
                    case NO_LEADER, NOT_LEADER, OVERLOADED, TOO_LARGE -> true;
                    case LEADER_CHANGED, TIMEOUT, MEMBERSHIP, STOPPED -> false;
                };
        String message = "the request to the leader failed: " + failure.getMessage();
        return !notDelivered && isStopped()
                ? SqlTransportException.ofDeliberateClose(message)
                : new SqlTransportException(!notDelivered, message);
    }

    @Override
    public int retryMillis() {
        return isStopped() ? 0 : timeoutMillis;
    }

    /**
     * Returns how long the leader may delay its reply while a statement is still running: half the request timeout, so
     * that the reply arrives before the RPC times out.
     */
    @Override
    public int waitMillis() {
        return timeoutMillis / 2;
    }

    @Override
    public int messageBytesMax() {
        return MESSAGE_BYTES_MAX;
    }

    @Override
    public void close() {}
}
