package io.quorlite.internal.kv.write;

import io.quorlite.datastore.HistoryRetention;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes the revision up to which auto-compaction should compact the key history, from periodic samples of the time
 * and the current revision. Every member takes these samples, so that a new leader already knows the age of each
 * revision. Not thread-safe.
 */
final class CompactionPlan {
    private static final Duration REVISIONS_POLL_INTERVAL = Duration.ofMinutes(5);
    private static final long PERIOD_MAX_NANOS = Duration.ofHours(1).toNanos();

    /**
     * The number of times that the current revision is sampled per retention period, or per hour if the period exceeds
     * an hour. History is retained at most one sampling interval longer than configured.
     */
    private static final int POLLS_PER_PERIOD = 10;

    private record Sample(long nanos, long revision) {}

    private final HistoryRetention retention;
    private final Deque<Sample> seen = new ArrayDeque<>();

    CompactionPlan(HistoryRetention retention) {
        this.retention = retention;
    }

    boolean isNone() {
        return retention.equals(HistoryRetention.ALL);
    }

    /** Returns the interval at which to call {@link #due}. */
    Duration pollInterval() {
        return retention.time().isZero()
                ? REVISIONS_POLL_INTERVAL
                : Duration.ofNanos(Math.min(retention.time().toNanos(), PERIOD_MAX_NANOS) / POLLS_PER_PERIOD);
    }

    /**
     * Records the current time and revision, and returns the revision up to which to compact the key history, or 0 if
     * no compaction is due.
     *
     * @param revision the store's current revision
     */
    long due(long nowNanos, long revision) {
        if (retention.time().isZero()) {
            return Math.max(0, revision - retention.revisions());
        }
        seen.add(new Sample(nowNanos, revision));
        long old = 0;
        while (nowNanos - seen.getFirst().nanos() >= retention.time().toNanos()) {
            old = seen.removeFirst().revision();
        }
        return old;
    }
}
