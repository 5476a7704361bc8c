package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.SqlFailure;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The Raft term in which this member, as the leader, accepts writes to an SQL database. The term is set only after the
 * database has applied all entries from before the election. Thread-safe.
 */
final class LeadingTerm {
    /**
     * The interval at which a waiting write rechecks that this member is still the leader. Polling is needed because
     * nothing signals a loss of leadership before the database has started to accept writes.
     */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private volatile long term;

    /** Returns the term, or 0 if the database accepts no writes on this member. */
    long get() {
        return term;
    }

    synchronized void set(long newTerm) {
        term = newTerm;
        notifyAll();
    }

    /**
     * Waits up to {@code nanosMax} nanoseconds until the database accepts writes on this member.
     *
     * @param stillExpected whether writes are still expected to be accepted soon; the wait ends when it returns false
     */
    void await(BooleanSupplier stillExpected, long nanosMax) throws SqlFailure {
        for (long waited = 0; term == 0 && waited < nanosMax && stillExpected.getAsBoolean(); waited += POLL_NANOS) {
            pause();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // the loop is in await(), which polls its condition without holding this lock
    private synchronized void pause() throws SqlFailure {
        try {
            if (term == 0) {
                TimeUnit.NANOSECONDS.timedWait(this, POLL_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
    }
}
