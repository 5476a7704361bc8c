package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.data.backup.continuous.UploadState.Base;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the uploads of a continuous backup are due. Does no I/O.
 *
 * @param interval the time between two segments; the other delays are derived from it
 */
record UploadTiming(Duration interval, Duration retention) {
    /** The cost of downloading one more segment in a restore, expressed as a number of bytes to replay. */
    static final long SEGMENT_COST_BYTES = 64 << 10;

    /** A base backup counts as at least this large, so that a small database does not get one every few minutes. */
    static final long BASE_COST_BYTES_MIN = 32 << 20;

    private static final Duration BASE_AGE_MIN = Duration.ofMinutes(10);
    private static final Duration BASE_AGE_MAX = Duration.ofDays(1);
    private static final Duration PRUNE_INTERVAL_MAX = Duration.ofHours(1);
    private static final int TICKS_PER_INTERVAL = 10;
    private static final int BACKOFF_DOUBLINGS_MAX = 5;

    /** Returns the pause between two checks for due work: half a second by default. */
    Duration tick() {
        return interval.dividedBy(TICKS_PER_INTERVAL);
    }

    /** Returns how often the uploader shows the other members that it is still working on a slow upload. */
    Duration heartbeat() {
        return interval.dividedBy(2);
    }

    /**
     * Returns how long uploads may stay pending without progress before a member takes over as the uploader: 7 s by
     * default, and 1 s more for each rank.
     *
     * @param rank the member's place among the candidates other than the uploader, from 0
     * @param hasLog whether the member's log still has the entries that are not uploaded; if not, other members go
     *     first
     */
    Duration takeover(int rank, boolean hasLog) {
        return interval.plus(tick().multipliedBy(4L + 2L * rank))
                .plus(hasLog ? Duration.ZERO : interval.multipliedBy(6));
    }

    /** Returns how long a member waits before it becomes the uploader if the cluster has no uploader. */
    Duration claim(int rank) {
        return tick().multipliedBy(2L * rank);
    }

    /**
     * Returns how long a member whose upload failed waits before it may become the uploader again, so that other
     * members can try.
     */
    Duration afterOwnFailure() {
        return interval.multipliedBy(12);
    }

    /** Returns the pause after a segment has failed {@code failures} times in a row: 1 to 10 s by default. */
    Duration segmentBackoff(int failures) {
        return min(tick().multipliedBy(1L << Math.min(failures, BACKOFF_DOUBLINGS_MAX)), interval.multipliedBy(2));
    }

    /** Returns the pause after a base backup has failed {@code failures} times in a row: 20 s to 5 min by default. */
    Duration baseBackoff(int failures) {
        return interval.multipliedBy(2L << Math.min(failures, BACKOFF_DOUBLINGS_MAX));
    }

    /**
     * Returns the minimum interval between two time marks: the system records with which the leader adds the times of
     * changes to the Raft log.
     */
    Duration markInterval() {
        return min(interval, Duration.ofSeconds(1));
    }

    /**
     * Returns how long an upload waits for the leader to record the times of the latest changes in the Raft log: 2 s by
     * default.
     */
    Duration markWait() {
        return markInterval().plus(tick()).plusMillis(500);
    }

    /**
     * Returns how often the uploader lists the newest segments and writes a head object, which records the last
     * uploaded log index: every minute by default.
     */
    Duration headInterval() {
        return interval.multipliedBy(12);
    }

    /** Returns the pause between two segments after which the uploader first lists the newest segments. */
    Duration uploadPause() {
        return interval.multipliedBy(3);
    }

    /** Returns how often a member probes for the next timeline: by default 10 s as the uploader, or else a minute. */
    Duration forkProbe(boolean uploading) {
        return uploading ? interval.multipliedBy(2) : headInterval();
    }

    /** Returns how often a probing member lists all timelines: every five minutes by default. */
    Duration forkCheck() {
        return headInterval().multipliedBy(5);
    }

    Duration pruneInterval() {
        return min(PRUNE_INTERVAL_MAX, retention.dividedBy(4));
    }

    /**
     * Returns whether to take a base backup: if there is none, if restoring it would be cheaper than replaying the
     * segments since the last one, or if old segments could otherwise not expire.
     *
     * @param runningMillis the current value of {@link UploadState#runningMillis}
     */
    boolean isBaseDue(@Nullable Base base, long runningMillis) {
        if (base == null) {
            return true;
        }
        Duration age = Duration.ofMillis(runningMillis - base.runningMillis());
        Duration halfRetention = retention.dividedBy(2);
        if (base.laterSegments() == 0 || age.compareTo(min(BASE_AGE_MIN, halfRetention)) < 0) {
            return false;
        }
        long replayCost = base.laterBytes() + base.laterSegments() * SEGMENT_COST_BYTES;
        return replayCost >= Math.max(base.bytes(), BASE_COST_BYTES_MIN)
                || age.compareTo(min(BASE_AGE_MAX, halfRetention)) >= 0;
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
