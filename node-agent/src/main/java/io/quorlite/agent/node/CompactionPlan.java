package io.quorlite.agent.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes the revision to compact to from periodic samples of time and revision. Every member maintains a plan, so
 * that a new leader already knows the age of each revision. Not thread-safe.
 */
final class CompactionPlan {
    private static final Duration REVISIONS_POLL_INTERVAL = Duration.ofMinutes(5);
    private static final long PERIOD_MAX_NANOS = Duration.ofHours(1).toNanos();

    /**
     * The number of polls per retention period. History is retained at most one poll interval longer than configured.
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
     * Records a sample and returns the revision to compact to, or 0 if no compaction is due.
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
