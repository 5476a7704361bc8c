package io.quorlite.jdbc.internal.orm;

import java.util.List;

/**
 * The SQL that {@linkplain IndexBounds redundant ranges} may add to one statement. A range repeats its bounds, which
 * may list the transitions of a time zone, and SQLite limits a statement's length and parameters.
 */
final class RangeBudget {
    private static final int CHARACTERS_MAX = 100_000;
    private static final int CHARACTERS_PER_PARAMETER = 50;

    private long spent;

    /** Omits all further ranges. */
    void exhaust() {
        spent = CHARACTERS_MAX;
    }

    /**
     * Appends a range if it fits, and otherwise a condition that every row meets.
     *
     * @param range appends the range to {@code sql} and {@code parameters}
     */
    void append(Runnable range, StringBuilder sql, List<?> parameters) {
        int length = sql.length();
        int count = parameters.size();
        long before = spent; // a range may enclose other ranges
        if (before < CHARACTERS_MAX) {
            range.run();
            spent = before + sql.length() - length + (long) CHARACTERS_PER_PARAMETER * (parameters.size() - count);
        }
        if (spent >= CHARACTERS_MAX) {
            sql.setLength(length);
            parameters.subList(count, parameters.size()).clear();
            sql.append('1');
        }
    }
}
