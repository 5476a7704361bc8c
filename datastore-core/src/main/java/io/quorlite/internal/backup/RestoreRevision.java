package io.quorlite.internal.backup;

import io.quorlite.internal.mvcc.Revision;
import java.time.Duration;
import java.time.Instant;

/**
 * Chooses the revision at which a restored cluster continues. It must exceed every revision that clients have seen, including those of an
 * earlier restore of which this host knows nothing. The revision therefore follows the wall clock, which advances faster than a cluster
 * writes on average. Does no I/O.
 *
 * @param bump the number of revisions to add to the backup's revision instead; 0 for none
 */
public record RestoreRevision(Instant now, long bump) {
    /**
     * The rate at which the clock-derived revision advances. A second restore starts above the first restored cluster
     * if that cluster averaged fewer writes per second.
     */
    static final long REVISIONS_PER_SECOND = 5_000;

    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    /**
     * The highest restore revision that is derived from the wall clock, reached in 2045. A clock that gives a higher
     * one is ignored, so that a wrong clock cannot exhaust the revision range.
     */
    private static final long CLOCK_REVISION_MAX = 3_000_000_000_000L;

    /**
     * The minimum distance between a running cluster's revision and its first revision after a restore. Members require
     * 2^20; the rest allows for writes that arrive before the restore is applied.
     */
    private static final long RUNNING_MARGIN = 1 << 21;

    private static final long REVISION_MAX = Revision.MAIN_MAX / 2;

    /**
     * Returns the first revision of a new cluster that is created from a backup.
     *
     * @param created the backup's creation time
     * @param seen the newest known revision of the old cluster, whose other members may have been ahead; 0 if none is
     *     known
     * @throws IllegalArgumentException if {@code bump} is too small or too large
     */
    public long ofNewCluster(long backupRevision, Instant created, long seen) {
        if (bump > 0) {
            return bumped(backupRevision, seen + 1);
        }
        long byClock = byClock(backupRevision, created);
        return byClock > seen ? byClock : BackupFiles.firstRevision(backupRevision, seen);
    }

    /**
     * Returns the first revision of a running cluster after the restore.
     *
     * @throws IllegalArgumentException if the bump is too small or too large
     */
    public long ofRunningCluster(long backupRevision, Instant created, long current) {
        long least = current + RUNNING_MARGIN;
        return bump > 0 ? bumped(backupRevision, least) : Math.max(least, byClock(backupRevision, created));
    }

    /**
     * Derives a restored cluster's first revision from the wall clock. The result is the higher of two values: the
     * revisions for the time since {@code EPOCH}, and the backup's revision plus {@code REVISIONS_SKIPPED} plus the
     * revisions for the backup's age. The second is higher if the backup comes from a cluster that was itself restored.
     */
    private long byClock(long backupRevision, Instant created) {
        long skipped = backupRevision + BackupFiles.REVISIONS_SKIPPED;
        long revision =
                Math.max(revisionsSince(EPOCH), skipped + revisionsSince(created.isBefore(EPOCH) ? now : created));
        return revision > CLOCK_REVISION_MAX ? skipped : revision;
    }

    private long revisionsSince(Instant start) {
        return Math.max(0, Duration.between(start, now).toMillis()) * (REVISIONS_PER_SECOND / 1_000);
    }

    private long bumped(long backupRevision, long least) {
        if (bump < least - backupRevision || bump > REVISION_MAX - backupRevision) {
            throw new IllegalArgumentException("a revision bump of " + bump + " is out of range: it must be at least "
                    + Math.max(1, least - backupRevision) + ", to stay above the cluster's revisions, and at most "
                    + (REVISION_MAX - backupRevision));
        }
        return backupRevision + bump;
    }
}
