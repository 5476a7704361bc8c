package io.quorlite.jdbc.internal.orm;

import java.util.List;

/**
 * The SQL that {@linkplain IndexBounds redundant ranges} may add to one statement. A range repeats its bounds, which
 * may list the transitions of a time zone, and SQLite limits a statement's length and parameters.
 */
final class RangeBudget {
    private static final int CHARACTERS_MAX = 100_000;
    private static final int CHARACTERS_PER_PARAMETER = 50;

    /** The charge for an omitted range, which limits the work that nested subqueries waste. */
    private static final int CHARACTERS_PER_OMISSION = CHARACTERS_MAX / 4;

    private long spent;
    private boolean isExhausted;

    /** Omits all further ranges. */
    void exhaust() {
        isExhausted = true;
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
        if (!isExhausted && before < CHARACTERS_MAX) {
            range.run();
            spent = before + sql.length() - length + (long) CHARACTERS_PER_PARAMETER * (parameters.size() - count);
        }
        if (isExhausted || spent >= CHARACTERS_MAX) {
            spent = before + CHARACTERS_PER_OMISSION;
            sql.setLength(length);
            parameters.subList(count, parameters.size()).clear();
            sql.append('1');
        }
    }
}
