package io.quorlite.testing;

import java.util.stream.LongStream;

/**
 * The seeds of randomized tests. The regular build always starts at seed 1; {@code -Dtest.seed} sets another first
 * seed, as the long-running test script {@code .ci/hunt} does.
 */
public final class Seeds {
    private static final long FIRST = Long.getLong("test.seed", 1);

    private Seeds() {}

    /** Returns the seed for a test that needs only one. */
    public static long first() {
        return FIRST;
    }

    /**
     * Returns {@code all} consecutive seeds starting at {@link #first}, or fewer if {@link Effort} scales the run down.
     */
    public static long[] take(int all) {
        return LongStream.range(FIRST, FIRST + Effort.of(all)).toArray();
    }
}
