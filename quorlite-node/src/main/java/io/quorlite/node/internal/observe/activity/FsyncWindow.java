package io.quorlite.node.internal.observe.activity;

import io.quorlite.datastore.internal.Durations;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Counts the Raft log's fsyncs in a sliding time window, from periodic readings of the fsync latency histogram. Not
 * thread-safe.
 */
final class FsyncWindow {
    /** The latency above which an fsync counts as slow. It must be a bucket bound of the histogram. */
    static final int SLOW_MILLIS = 128;

    private final Deque<Count> steps = new ArrayDeque<>();
    private Count last = new Count(0, 0);

    private record Count(long total, long slow) {}

    /**
     * Records the histogram's reading for one sampling interval, and returns the fsync counts of the sliding window
     * that ends with this reading.
     */
    Fsyncs add(Durations histogram) {
        Count now = read(histogram);
        boolean restarted = now.total() < last.total()
                || now.slow() < last.slow(); // the counts restart if the Raft log is reopened
        steps.addLast(restarted ? now : new Count(now.total() - last.total(), now.slow() - last.slow()));
        last = now;
        if (steps.size() > ActivityLog.SAMPLES_MAX) {
            steps.removeFirst();
        }
        return new Fsyncs(
                steps.size() * ActivityLog.STEP_MILLIS / 1_000,
                (int) steps.stream().mapToLong(Count::total).sum(),
                (int) steps.stream().mapToLong(Count::slow).sum(),
                SLOW_MILLIS);
    }

    private static Count read(Durations histogram) {
        List<Long> bounds = histogram.boundsNanos();
        long total = 0;
        long slow = 0;
        for (int bucket = 0; bucket <= bounds.size(); bucket++) {
            long count = histogram.count(bucket);
            total += count;
            if (bucket > 0 && bounds.get(bucket - 1) >= TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS)) {
                slow += count;
            }
        }
        return new Count(total, slow);
    }
}
