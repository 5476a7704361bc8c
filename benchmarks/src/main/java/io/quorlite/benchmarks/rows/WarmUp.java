package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.Locale;

/**
 * Warms up servers with puts until the CPU time per put stops falling. The warm-up lasts between half of its time limit
 * and the full limit. It exceeds the limit only if some keys have not been written yet.
 */
final class WarmUp {
    /** The number of concurrent puts during warm-up, chosen to give the server the most calls per second. */
    private static final int IN_FLIGHT = 128;

    private static final double SLICE_SECONDS = 3;
    private static final int SLICES_FLAT = 4;

    private final ServerGroup group;
    private final ClosedLoop puts;
    private final int keys;

    WarmUp(ServerGroup group, ClusterConnections target, int keys) {
        this.group = group;
        this.puts = new ClosedLoop(new Puts(target, keys, 1024));
        this.keys = keys;
    }

    void run(double secondsMax) throws InterruptedException {
        CpuTrend trend = new CpuTrend(group, SLICES_FLAT);
        long done = 0;
        long start = System.nanoTime();
        // Run for at least half the time: on a busy machine the trend may look flat while three JVMs are still
        // compiling.
        while (done < keys || seconds(start) < (trend.flat() ? secondsMax / 2 : secondsMax)) {
            done += trend.repeat(seconds -> puts.run(IN_FLIGHT, seconds), SLICE_SECONDS)
                    .operations();
        }
        System.err.printf(
                "%s: warmed up for %.0f s, %.0f us of CPU per put with %d in flight%n",
                group.kind().name().toLowerCase(Locale.ROOT), seconds(start), trend.minimum(), IN_FLIGHT);
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }
}
