package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.OpenLoop;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.load.SmallCluster;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.List;
import java.util.Map;

/**
 * Measures cold performance: the first 20 seconds after the first acknowledged put on freshly started, empty servers.
 */
final class ColdStart {
    private static final double SECONDS = 20;
    private static final int WRITERS = 16;
    private static final long FIRST_PUT_SECONDS_MAX = 60;

    private interface Load {
        LoadResult on(ClusterConnections target) throws InterruptedException;
    }

    private ColdStart() {}

    /**
     * Returns the cold-start measurements. Each starts new servers, so that no earlier measurement has warmed them up.
     */
    static List<Scenario> all() {
        return List.of(
                scenario(
                        LightLoad.REQUESTS + ", first 20 s",
                        Unit.CPU_MILLIS_PER_SECOND,
                        target -> new OpenLoop(new SmallCluster(target), LightLoad.PER_SECOND).run(SECONDS)),
                scenario(
                        "put 256 B, " + WRITERS + " in flight, first 20 s",
                        Unit.PER_SECOND,
                        target -> new ClosedLoop(new Puts(target, 10_000, 256)).run(WRITERS, SECONDS)));
    }

    private static Scenario scenario(String name, Unit unit, Load load) {
        return new Scenario(LightLoad.NAME, Map.of(name, unit), List.of(), group -> List.of(sample(group, unit, load)));
    }

    private static Repetition sample(ServerGroup group, Unit unit, Load load) throws Exception {
        group.start();
        try (ClusterConnections target = new ClusterConnections(group.clientPorts())) {
            target.awaitFirstPut(FIRST_PUT_SECONDS_MAX);
            long cpuBefore = group.cpuMicros();
            LoadResult seen = load.on(target);
            long cpu = group.cpuMicros() - cpuBefore;
            double value = unit == Unit.PER_SECOND ? seen.perSecond() : LightLoad.millisPerSecond(cpu, seen.nanos());
            return Repetition.of(value, seen, cpu, group.peakBytes());
        }
    }
}
