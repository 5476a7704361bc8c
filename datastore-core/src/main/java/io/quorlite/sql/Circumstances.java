package io.quorlite.sql;

import org.jspecify.annotations.Nullable;

/**
 * What a running statement meets in place of the machine's clock and chance. {@link SqlFunctions} answer from it. Belongs to
 * one connection; not thread-safe.
 */
final class Circumstances {
    private long timeMillis;
    private SeededNumbers numbers = new SeededNumbers(0);
    private boolean replicated;
    private int timeless;
    private @Nullable StatementLimits limits;

    /** A statement runs that only this member knows. */
    void ofQuery(long timeMillis, SeededNumbers numbers) {
        set(timeMillis, numbers, false, 0);
    }

    /**
     * A statement runs that every member runs.
     *
     * @param timeless the functions that must not ask for the time in it, as {@link TimeFunction#bit}s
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

    /** See {@link StatementLimits#charge}. */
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

    /** Whether members would differ where the answer depends on this one. */
    boolean isReplicated() {
        return replicated;
    }

    boolean isTimeless(TimeFunction function) {
        return (timeless & function.bit()) != 0;
    }
}
