package io.quorlite.sql;

import org.jspecify.annotations.Nullable;

/**
 * The time and the random numbers that a running statement sees in place of the system's, so that it is deterministic.
 * {@link SqlFunctions} reads them from here. Belongs to one connection; not thread-safe.
 */
final class Circumstances {
    private long timeMillis;
    private SeededNumbers numbers = new SeededNumbers(0);
    private boolean replicated;
    private int timeless;
    private @Nullable StatementLimits limits;

    /** Sets the context for a query that runs only on this member. */
    void ofQuery(long timeMillis, SeededNumbers numbers) {
        set(timeMillis, numbers, false, 0);
    }

    /**
     * Sets the context for a statement that every member runs.
     *
     * @param timeless the functions that must not read the current time in this statement, as a mask of
     *     {@link TimeFunction#bit}s
     */
    void ofReplicated(long timeMillis, SeededNumbers numbers, int timeless) {
        set(timeMillis, numbers, true, timeless);
    }

    private void set(long time, SeededNumbers drawn, boolean everywhere, int without) {
        timeMillis = time;
        numbers = drawn;
        replicated = everywhere;
        timeless = without;
    }

    void limitBy(StatementLimits connectionLimits) {
        limits = connectionLimits;
    }

    /** Charges heap memory to the running statement; see {@link StatementLimits#charge}. */
    void charge(long bytes) throws SqlFailure {
        if (limits != null) {
            limits.charge(bytes);
        }
    }

    void release(long bytes) {
        if (limits != null) {
            limits.release(bytes);
        }
    }

    long timeMillis() {
        return timeMillis;
    }

    SeededNumbers numbers() {
        return numbers;
    }

    /** Returns whether every member runs the current statement, so that its results must not depend on this machine. */
    boolean isReplicated() {
        return replicated;
    }

    boolean isTimeless(TimeFunction function) {
        return (timeless & function.bit()) != 0;
    }
}
