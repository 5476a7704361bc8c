package io.quorlite.internal.integrity;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeMap;

/**
 * The hashes of a member's data at a sample of its applied log indexes, kept to detect divergence between members. The
 * sample is dense for recent entries and increasingly sparse for older ones, so two members find a common index even if
 * one lags far behind. Thread-safe, with a fixed size.
 *
 * <p>The database may be replaced while a comparison is in flight. Callers therefore read {@link #generation} before
 * they start, and results for an earlier generation are ignored.
 */
public final class HashTrail {
    /**
     * The value that stands for a missing content hash, at a log index where the stored data cannot be compared between
     * members.
     */
    public static final long NO_CONTENT = 0;

    /**
     * The number of log indexes whose hashes are kept at each sampling level: level 0 samples every index, level 1
     * every 32nd, and so on.
     */
    private static final int INDEXES_PER_LEVEL = 32;

    /**
     * The number of levels at which hashes are sampled. Level 0 samples every log index, and each further level samples
     * {@link #INDEXES_PER_LEVEL} times more sparsely. The last level reaches back 33 million entries.
     */
    private static final int LEVELS = 5;

    private final long[][] indexes = new long[LEVELS][INDEXES_PER_LEVEL];
    private final long[][] hashes = new long[LEVELS][INDEXES_PER_LEVEL];
    private final long[][] contents = new long[LEVELS][INDEXES_PER_LEVEL];
    private Set<Long> comparedWith = Set.of();
    private boolean diverged;
    private long generation;

    /**
     * Records this member's hashes after the log entry at {@code index} was applied.
     *
     * @param hash the cumulative hash of all entries applied so far
     * @param content the hash of the stored content, or {@link #NO_CONTENT}
     */
    public synchronized void add(long index, long hash, long content) {
        long scaledIndex = index;
        for (int level = 0; level < LEVELS; level++) {
            int slot = (int) (scaledIndex % INDEXES_PER_LEVEL);
            indexes[level][slot] = index;
            hashes[level][slot] = hash;
            contents[level][slot] = content;
            if (slot != 0) {
                return;
            }
            scaledIndex /= INDEXES_PER_LEVEL;
        }
    }

    /**
     * Discards all recorded hashes and comparisons, increments {@link #generation}, and records {@code hash} at the log
     * index {@code index}. Called after the database was replaced or reopened, because the data may have changed.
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

    /**
     * Returns a counter that increases whenever the member's database is replaced or reopened, so that comparisons of
     * the earlier data can be recognized as stale.
     */
    public synchronized long generation() {
        return generation;
    }

    /**
     * Records that a hash comparison found equal stored content on {@code members}, which include this member. If an
     * earlier comparison matched a superset of these members, that superset is kept: it is needed to prove the
     * divergence of a member that matched then and differs now.
     *
     * @param inGeneration the value of {@link #generation} when the comparison started; the call is ignored if the
     *     database has since been replaced or reopened
     */
    public synchronized void compared(long inGeneration, Set<Long> members) {
        if (inGeneration == generation && !comparedWith.containsAll(members)) {
            comparedWith = Set.copyOf(members);
        }
    }

    /**
     * Marks this member's data as diverged from the majority. Its hashes are no longer reported, so that no member is
     * compared with it.
     *
     * @param inGeneration the value of {@link #generation}, which counts how often the database was replaced or
     *     reopened, when the hash comparison started
     * @return false if the data was already marked, or the database has since been replaced or reopened
     */
    public synchronized boolean markDiverged(long inGeneration) {
        boolean newlyDiverged = inGeneration == generation && !diverged;
        diverged |= newlyDiverged;
        return newlyDiverged;
    }

    /** Returns whether this member's current database is known to have diverged from the majority. */
    public synchronized boolean isDiverged() {
        return diverged;
    }

    public synchronized Hashes hashes() {
        TreeMap<Long, Long> known = new TreeMap<>();
        TreeMap<Long, Long> contentHashes = new TreeMap<>();
        for (int level = 0; level < LEVELS && !diverged; level++) {
            for (int slot = 0; slot < INDEXES_PER_LEVEL; slot++) {
                long index = indexes[level][slot];
                if (index > 0) {
                    known.put(index, hashes[level][slot]);
                    if (contents[level][slot] != NO_CONTENT) {
                        contentHashes.put(index, contents[level][slot]);
                    }
                }
            }
        }
        return new Hashes(known, contentHashes, diverged ? Set.of() : comparedWith);
    }
}
