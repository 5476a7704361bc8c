package io.quorlite.internal.storage.directory;

import io.quorlite.internal.mvcc.Revision;
import java.time.Duration;
import java.time.Instant;

/**
 * Chooses the revision at which a restored cluster continues. That revision must exceed every revision that clients
 * have seen, even if they saw it after an earlier restore that this host knows nothing of. It is therefore derived from
 * the wall clock, at a rate above a cluster's average write rate. Does no I/O.
 *
 * @param bump if not 0, the clock is not used, and this number is added to the backup's revision
 */
public record RestoreRevision(Instant now, long bump) {
    /**
     * The least number of revisions that a recovery skips, as etcd recommends. The gap exceeds the writes that the
     * recovery is expected to lose, so no revision is reused.
     */
    public static final long REVISIONS_SKIPPED = 1_000_000_000;

    /**
     * The number of revisions that one second of wall-clock time counts for when a restored cluster's first revision is
     * chosen. If a restored cluster averages fewer writes per second than this, a later restore starts above all of its
     * revisions.
     */
    static final long REVISIONS_PER_SECOND = 5_000;

    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    /**
     * The upper limit of a restored cluster's first revision, if that revision is derived from the wall clock. A
     * correct clock reaches the limit in 2045. Above the limit the clock is ignored, so that a wrong clock cannot
     * exhaust the revision range.
     */
    private static final long CLOCK_REVISION_MAX = 3_000_000_000_000L;

    /**
     * The minimum amount by which an online restore raises the cluster's revision. Members require a gap of 2^20 when
     * they apply the restore; the extra 2^20 allows for writes that arrive before then.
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
        long skips = 1 + (Math.max(0, seen - backupRevision) + REVISIONS_SKIPPED / 2) / REVISIONS_SKIPPED;
        return byClock > seen ? byClock : backupRevision + skips * REVISIONS_SKIPPED;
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
     * Derives a restored cluster's first revision from the wall clock, counting {@code REVISIONS_PER_SECOND} revisions
     * for each second. The result is the higher of two values. The first is the time since {@code EPOCH}, in revisions.
     * The second is the sum of the backup's revision, {@code REVISIONS_SKIPPED} and the backup's age in revisions. The
     * second value is higher if the backup comes from a cluster that was itself restored.
     */
    private long byClock(long backupRevision, Instant created) {
        long skipped = backupRevision + REVISIONS_SKIPPED;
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
