package io.quorlite.internal.kv.failover;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.command.Command;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Tracks the leader, and decides whether a request may be repeated at the next leader (ADR 0029).
 *
 * <p>A write is valid in one term, and terms never decrease along the log. After this member has applied an entry of a
 * later term, it has therefore either seen the write, or the write can never take effect. That proof does not hold if
 * the member has skipped entries. Thread-safe; only the methods named {@code await...} block.
 */
public final class Failover {

    record Leader(boolean known, long term, long sinceNanos) {}

    private final LongSupplier nanoClock;
    private final ForwardedRequests requests;
    private final CallReceipts receipts = new CallReceipts(this);
    private volatile Leader leader = new Leader(false, 0, 0);
    private volatile long appliedTerm;
    private boolean stopped; // guarded by this

    public Failover(Replication replication, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.requests = new ForwardedRequests(replication, this);
    }

    public ForwardedRequests requests() {
        return requests;
    }

    public CallReceipts receipts() {
        return receipts;
    }

    Leader leader() {
        return leader;
    }

    long ageNanos(Leader known) {
        return nanoClock.getAsLong() - known.sinceNanos();
    }

    /** Returns whether this member has applied an entry of a later term. */
    boolean isOver(long term) {
        return appliedTerm > term;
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
        return TimeUnit.NANOSECONDS.toMillis(ageNanos(leader));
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
                ? changed || failure.isLeaderChange()
                : changed && failure.is(Condition.UNREACHABLE);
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

    /** Waits up to {@code nanosMax} for a leader of a later term. Returns false after an interrupt or a stop. */
    public boolean awaitLeaderAfter(long term, long nanosMax) {
        return await(() -> term() > term, nanosMax);
    }

    synchronized boolean await(BooleanSupplier condition, long nanosMax) {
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
}
