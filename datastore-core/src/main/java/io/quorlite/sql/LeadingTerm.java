package io.quorlite.sql;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The Raft term in which a database accepts writes on this member. It is set some time after the election, once the
 * database has applied all earlier entries. Thread-safe.
 */
final class LeadingTerm {
    /** The polling interval. A database is not notified if leadership is lost before its term was set. */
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

    /** Waits until a term is set, {@code coming} returns false, or {@code nanosMax} has passed. */
    void await(BooleanSupplier coming, long nanosMax) throws SqlFailure {
        for (long waited = 0; term == 0 && waited < nanosMax && coming.getAsBoolean(); waited += POLL_NANOS) {
            pause();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // the caller loops, so that it can poll without this lock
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
