package io.quorlite.testing;

/**
 * Scales long tests. {@code -Dtest.share} sets the fraction of their seeds, sequences or writes to run; the default is
 * 1.
 */
public final class Effort {
    private static final double SHARE = Double.parseDouble(System.getProperty("test.share", "1"));

    private Effort() {}

    /**
     * Returns whether tests run at full length ({@code -Dtest.share} is at least 1), as in the long-running test script
     * {@code .ci/hunt}. A shorter run omits steps that other tests also cover.
     */
    public static boolean isFull() {
        return SHARE >= 1;
    }

    /** Returns the iteration count {@code all} scaled by the fraction in {@code -Dtest.share}, and at least 1. */
    public static int of(int all) {
        return (int) Math.max(1, Math.ceil(all * SHARE));
    }
}
