package io.quorlite.internal.sql.common;

import java.util.function.LongSupplier;

/**
 * The SplitMix64 random number generator (Steele, Lea, Flood 2014). A seed gives the same sequence on every member and
 * JDK, which the statement replication of release 0.2 requires. One number reveals all others, so every other statement
 * uses {@link TransactionRandom}. Not thread-safe.
 */
public final class SeededRandom implements LongSupplier {
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    private long state;

    public SeededRandom(long seed) {
        this.state = seed;
    }

    /**
     * Returns the generator for one replicated statement. Its sequence is independent of how many numbers earlier
     * statements used.
     */
    public static SeededRandom ofStatement(long seed, int ordinal) {
        return new SeededRandom(mixed(seed ^ mixed(ordinal)));
    }

    @Override
    public long getAsLong() {
        state += GOLDEN;
        return mixed(state);
    }

    /** Mixes the bits of {@code value}, so that flipping one input bit flips about half of the output bits. */
    public static long mixed(long value) {
        long z = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
        return z ^ z >>> 31;
    }
}
