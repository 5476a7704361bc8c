package io.quorlite.agent.cli.common;

import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.Sizes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Estimates a transfer's rate and remaining time from its recent progress, and formats them. Reads no clock. Not
 * thread-safe.
 */
final class TransferMeter {
    /**
     * The width of the progress bar, in characters. At this width, the longest progress line of {@code join} fits into
     * 80 columns.
     */
    private static final int BAR_CELLS = 18;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The period over which the rate is averaged. A transfer that receives nothing for this period is stalled. */
    private static final long WINDOW_NANOS = 20 * SECOND_NANOS;

    private record Sample(long bytes, long nanos) {}

    /**
     * Samples of the transferred byte count, taken when the count grew, oldest first. There is at most one per second
     * within {@code WINDOW_NANOS}; the last two are kept even if they are older.
     */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private Sample lastChange = new Sample(0, 0);
    private long totalBytes;
    private long nowNanos;

    /** Records the transfer's state. A lower byte count or another total means that the transfer has restarted. */
    void observe(long bytes, long totalBytes, long nowNanos) {
        if (bytes < lastChange.bytes() || totalBytes != this.totalBytes) {
            samples.clear();
        }
        this.totalBytes = totalBytes;
        this.nowNanos = nowNanos;
        if (!samples.isEmpty() && bytes == lastChange.bytes()) {
            return;
        }
        lastChange = new Sample(bytes, nowNanos);
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos() >= SECOND_NANOS) {
            samples.addLast(lastChange);
        }
        while (samples.size() > 2 && nowNanos - samples.getFirst().nanos() > WINDOW_NANOS) {
            samples.removeFirst();
        }
    }

    /** Returns a bar such as {@code [######------------]}, which is full only if the transfer is complete. */
    String bar(boolean symbols) {
        int full = (int) share(BAR_CELLS);
        return "[" + (symbols ? "█" : "#").repeat(full) + (symbols ? "░" : "-").repeat(BAR_CELLS - full) + "]";
    }

    String percent() {
        return share(100) + " %";
    }

    private long share(int parts) {
        return lastChange.bytes() >= totalBytes ? parts : parts * lastChange.bytes() / totalBytes;
    }

    /**
     * Returns text such as {@code 12.0 MB / 40.0 MB 2.0 MB/s ETA 14 s}. Omits the rate and the ETA until the samples
     * span at least one second.
     */
    String figures() {
        String sizes = Sizes.format(lastChange.bytes()) + " / " + Sizes.format(totalBytes);
        long idleNanos = nowNanos - lastChange.nanos();
        if (idleNanos >= WINDOW_NANOS) {
            return sizes + "  stalled for " + DurationText.format(Duration.ofNanos(idleNanos));
        }
        // Data arrives in chunks, so measure between two arrivals. Measuring up to now would make the rate swing on a
        // slow link.
        Sample first = samples.getFirst();
        long nanos = lastChange.nanos() - first.nanos();
        if (nanos < SECOND_NANOS) {
            return sizes;
        }
        double bytesPerSecond = (double) (lastChange.bytes() - first.bytes()) * SECOND_NANOS / nanos;
        long secondsLeft = Math.max(1, Math.round((totalBytes - lastChange.bytes()) / bytesPerSecond));
        return sizes + "  " + Sizes.format(Math.round(bytesPerSecond)) + "/s  ETA "
                + DurationText.format(Duration.ofSeconds(secondsLeft));
    }
}
