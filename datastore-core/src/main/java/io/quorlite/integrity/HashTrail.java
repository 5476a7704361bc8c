package io.quorlite.integrity;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeMap;

/**
 * A member's hashes at a sample of its applied log indexes: dense for recent entries and increasingly sparse for older
 * ones. Two members therefore find a common index even if one lags far behind. Thread-safe, with a fixed size.
 *
 * <p>The database may be replaced while a comparison is in flight. Callers therefore read the generation,
 * {@link #generation}, before they start, and results for an earlier generation are ignored.
 */
public final class HashTrail {
    /** The content hash for an index at which the content cannot be compared. */
    public static final long NO_CONTENT = 0;

    /** The number of log indexes kept per level. */
    private static final int INDEXES_PER_LEVEL = 32;

    /**
     * The number of levels. Each level's indexes are {@link #INDEXES_PER_LEVEL} times as far apart as the previous level's; the
     * last level reaches back 33 million entries.
     */
    private static final int LEVELS = 5;

    private final long[][] indexes = new long[LEVELS][INDEXES_PER_LEVEL];
    private final long[][] hashes = new long[LEVELS][INDEXES_PER_LEVEL];
    private final long[][] contents = new long[LEVELS][INDEXES_PER_LEVEL];
    private Set<Long> comparedWith = Set.of();
    private boolean diverged;
    private long generation;

    /**
     * Records the hashes after the entry at {@code index} was applied.
     *
     * @param hash the running hash of all applied entries
     * @param content the hash of the stored content, or {@link #NO_CONTENT}
     */
    public synchronized void add(long index, long hash, long content) {
        long place = index;
        for (int level = 0; level < LEVELS; level++) {
            int slot = (int) (place % INDEXES_PER_LEVEL);
            indexes[level][slot] = index;
            hashes[level][slot] = hash;
            contents[level][slot] = content;
            if (slot != 0) {
                return;
            }
            place /= INDEXES_PER_LEVEL;
        }
    }

    /**
     * Starts a new generation at {@code index}, after the database was replaced or reopened. All earlier hashes and
     * comparisons are discarded, because the data may have changed.
     */
    public synchronized void restart(long index, long hash) {
        for (long[] level : indexes) {
            Arrays.fill(level, 0);
        }
        comparedWith = Set.of();
        diverged = false;
        generation++;
        add(index, hash, NO_CONTENT);
    }

    /** Returns the generation, which changes whenever the database is replaced or reopened. */
    public synchronized long generation() {
        return generation;
    }

    /**
     * Records that {@code members}, which include this member, had equal content in generation {@code inLife}. A
     * recorded superset is kept: it is still true, and a member that is now missing may have diverged since.
     */
    public synchronized void compared(long inLife, Set<Long> members) {
        if (inLife == generation && !comparedWith.containsAll(members)) {
            comparedWith = Set.copyOf(members);
        }
    }

    /**
     * Marks the data of generation {@code inLife} as diverged. Its hashes are no longer reported, so that no member is
     * compared with it. Returns false if it was already marked or the generation is no longer current.
     */
    public synchronized boolean markDiverged(long inLife) {
        boolean news = inLife == generation && !diverged;
        diverged |= news;
        return news;
    }

    /** Returns whether the current data is known to have diverged. */
    public synchronized boolean isDiverged() {
        return diverged;
    }

    public synchronized Hashes hashes() {
        TreeMap<Long, Long> known = new TreeMap<>();
        TreeMap<Long, Long> whole = new TreeMap<>();
        for (int level = 0; level < LEVELS && !diverged; level++) {
            for (int slot = 0; slot < INDEXES_PER_LEVEL; slot++) {
                long index = indexes[level][slot];
                if (index > 0) {
                    known.put(index, hashes[level][slot]);
                    if (contents[level][slot] != NO_CONTENT) {
                        whole.put(index, contents[level][slot]);
                    }
                }
            }
        }
        return new Hashes(known, whole, diverged ? Set.of() : comparedWith);
    }
}
