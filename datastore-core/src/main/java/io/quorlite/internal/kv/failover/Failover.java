package io.quorlite.internal.kv.failover;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommitReceipt;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.remote.RecoveredOutcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a request to the leader is abandoned, and whether it may be repeated at the next leader (ADR 0029).
 *
 * <p>A write is valid in one term, and terms never decrease along the log. After this member has applied an entry of a
 * later term, it has therefore either seen the write, or the write can never take effect. That proof does not hold if
 * the member has skipped entries. Thread-safe; only the methods named {@code await...} block.
 */
public final class Failover {
    /** How long an SQL message outlives its leader, which still responds after a planned transfer. */
    static final long SQL_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Leader(boolean known, long term, long sinceNanos) {}

    private record Wait(long term, long graceNanos, CompletableFuture<byte[]> response) {}

    private final Replication replication;
    private final LongSupplier nanoClock;
    private final AtomicLong lastWait = new AtomicLong();
    private final Map<Long, Wait> waits = new ConcurrentSkipListMap<>(); // ordered, so that simulations repeat
    private final Map<Long, TrackedCall> calls = new ConcurrentHashMap<>();
    private volatile Leader leader = new Leader(false, 0, 0);
    private volatile long appliedTerm;
    private boolean stopped; // guarded by this

    public Failover(Replication replication, LongSupplier nanoClock) {
        this.replication = replication;
        this.nanoClock = nanoClock;
    }

    /** Records a leader change; {@code leaderId} is 0 if there is no leader. Completes no future. */
    public synchronized void leaderChanged(long leaderId, long term) {
        leader = leaderId == 0
                ? new Leader(false, leader.term(), leader.sinceNanos())
                : new Leader(true, term, nanoClock.getAsLong());
        notifyAll();
    }

    /** Returns the term of the last known leader, or 0 if there has been none. */
    public long term() {
        return leader.term();
    }

    /** Returns the time since this member learned of the last known leader. */
    public long leaderAgeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - leader.sinceNanos());
    }

    /** Returns whether this member has lost the leader of {@code term}, so that writes sent there are in doubt. */
    public boolean isInDoubt(long term) {
        Leader now = leader;
        return now.term() > term || (now.term() == term && !now.known());
    }

    /**
     * Returns whether a command that cannot take effect may be proposed again. A leader's decision ends with its term.
     */
    public static boolean mayRepeat(Command command) {
        return !(command instanceof Command.InTerm);
    }

    /**
     * Returns whether an SQL call that began in {@code term} has committed nothing, because of a leader change. A call
     * that may have crashed or hung the leader fails with {@link Condition#SUSPECT_STATEMENT}, and is never repeated.
     */
    public boolean mayRepeat(SessionException failure, long term) {
        boolean changed = term() > term;
        return failure.is(Condition.CONFLICT)
                ? changed || failure.getMessage().contains(SqlFailure.LEADER_CHANGED)
                : changed && failure.is(Condition.UNREACHABLE);
    }

    /** Sends an idempotent request to the leader. Fails with {@code LEADER_CHANGED} after another leader is known. */
    public CompletableFuture<byte[]> ask(byte[] request) {
        return send(request, 0);
    }

    /** Sends a message of an SQL session like {@link #ask}, but gives a former leader time to respond. */
    public CompletableFuture<byte[]> askSql(byte[] request) {
        return send(request, SQL_GRACE_NANOS);
    }

    private CompletableFuture<byte[]> send(byte[] request, long graceNanos) {
        Wait wait = new Wait(term(), graceNanos, new CompletableFuture<>());
        CompletableFuture<byte[]> sent = replication.askLeader(request);
        long number = lastWait.incrementAndGet();
        waits.put(number, wait);
        var unused = sent.whenComplete((response, failure) -> {
            waits.remove(number);
            if (failure == null) {
                wait.response().complete(response);
            } else {
                wait.response().completeExceptionally(failure);
            }
        });
        return wait.response();
    }

    /** Abandons the requests that wait for a deposed leader. Call it periodically. */
    public void tick() {
        Leader current = leader;
        long ledNanos = nanoClock.getAsLong() - current.sinceNanos();
        waits.forEach((number, wait) -> {
            if (wait.term() < current.term() && ledNanos >= wait.graceNanos()) {
                waits.remove(number);
                wait.response()
                        .completeExceptionally(new ReplicationException(Kind.LEADER_CHANGED, "the leader changed"));
            }
        });
    }

    /**
     * Starts looking in the log for the receipt of an SQL call that is about to be sent to the leader of {@code term}.
     */
    public TrackedCall track(long callId, long term) {
        TrackedCall call = new TrackedCall(callId, term);
        calls.put(callId, call);
        return call;
    }

    /** Receives a committed SQL entry, before {@link #applied} reports a later term. */
    public void committed(SqlEntry entry) {
        if (entry instanceof PageChunk chunk) {
            for (CommitReceipt receipt : chunk.receipts()) {
                TrackedCall call = calls.get(receipt.callId());
                if (call != null) {
                    call.receipt = receipt;
                }
            }
        }
    }

    /** Receives the term of the last applied entry, on the apply thread. */
    public void applied(long term) {
        if (term > appliedTerm) {
            synchronized (this) {
                appliedTerm = term;
                notifyAll();
            }
        }
    }

    /** Reports that this member will not see some entries, because a snapshot replaces them. */
    public void entriesSkipped() {
        calls.values().forEach(call -> call.mayBeSkipped = true);
    }

    /** Waits up to {@code nanosMax} for a leader of a later term. Returns false after an interrupt or a stop. */
    public boolean awaitLeaderAfter(long term, long nanosMax) {
        return await(() -> term() > term, nanosMax);
    }

    private synchronized boolean await(BooleanSupplier condition, long nanosMax) {
        long endNanos = System.nanoTime() + nanosMax;
        try {
            for (long left = nanosMax;
                    left > 0 && !stopped && !condition.getAsBoolean();
                    left = endNanos - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !stopped && !Thread.currentThread().isInterrupted();
    }

    /** Releases the blocked threads permanently. */
    public synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    /** A forwarded SQL call whose outcome the log can show. */
    public final class TrackedCall {
        private final long callId;
        private final long callTerm;
        private volatile @Nullable CommitReceipt receipt;
        private volatile boolean mayBeSkipped;

        private TrackedCall(long callId, long callTerm) {
            this.callId = callId;
            this.callTerm = callTerm;
        }

        /** Returns the call's outcome. If there is a new leader, waits up to {@code nanosMax} for its first entry. */
        public RecoveredOutcome awaitOutcome(long nanosMax) {
            var unused = await(() -> appliedTerm > callTerm || term() <= callTerm, nanosMax);
            boolean termIsOver = appliedTerm > callTerm; // read first: the evidence below is then final
            CommitReceipt found = receipt;
            if (found != null && found.complete()) {
                return new RecoveredOutcome.Committed(found.changes(), found.lastRowid());
            }
            return termIsOver && found == null && !mayBeSkipped
                    ? new RecoveredOutcome.NotCommitted()
                    : new RecoveredOutcome.Unknown();
        }

        /** Stops looking for the receipt. */
        public void end() {
            calls.remove(callId, this);
        }
    }
}
