package io.quorlite.node.internal.data.backup.continuous;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a timeline's pruning and merging, as part of the {@link UploadState}.
 *
 * @param timeline the timeline's number
 * @param mergedIndex the log entry up to which the segments have been merged
 * @param ages some of the base backups, oldest first
 * @param olderSinceMillis the value of {@link UploadState#runningMillis} since which older timelines age; null until a
 *     release that deletes them has run
 */
public record Upkeep(
        int timeline,
        long mergedIndex,
        List<Age> ages,
        @Nullable Long olderSinceMillis) {
    /**
     * The number of steps into which the retention period is divided. The age of at most one base backup per step is
     * tracked, so objects may be deleted up to one step late.
     */
    private static final int STEPS = 16;

    /** A base backup's index, and the value of {@link UploadState#runningMillis} after its upload. */
    public record Age(long index, long runningMillis) {}

    Upkeep withBase(long index, long runningMillis, Duration retention) {
        List<Age> kept = new ArrayList<>(ages);
        if (kept.isEmpty() || runningMillis - kept.get(kept.size() - 1).runningMillis >= retention.toMillis() / STEPS) {
            kept.add(new Age(index, runningMillis));
        }
        long expired = expiredIndex(runningMillis, retention);
        kept.removeIf(age -> age.index < expired);
        if (kept.size() > 2 * STEPS) {
            kept.remove(1); // the list gets this long after the retention was raised; dropping an entry only delays a
            // deletion
        }
        return new Upkeep(timeline, mergedIndex, kept, olderSinceMillis == null ? runningMillis : olderSinceMillis);
    }

    Upkeep mergedTo(long index) {
        return new Upkeep(timeline, Math.max(mergedIndex, index), ages, olderSinceMillis);
    }

    /**
     * Returns whether this timeline covers the retention, and a whole retention has passed since any upgrade from
     * release 0.4.
     */
    boolean supersedesOlderTimelines(long runningMillis, Duration retention) {
        return olderSinceMillis != null
                && runningMillis - olderSinceMillis >= retention.toMillis()
                && expiredIndex(runningMillis, retention) > 0;
    }

    /**
     * Returns the index of the newest base backup that is known to be older than the retention, or 0. No restore needs
     * an object before it.
     */
    long expiredIndex(long runningMillis, Duration retention) {
        return ages.stream()
                .filter(age -> runningMillis - age.runningMillis >= retention.toMillis())
                .mapToLong(Age::index)
                .max()
                .orElse(0);
    }
}
