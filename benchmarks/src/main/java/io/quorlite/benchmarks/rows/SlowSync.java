package io.quorlite.benchmarks.rows;

import io.quorlite.benchmarks.load.ClosedLoop;
import io.quorlite.benchmarks.load.ClusterConnections;
import io.quorlite.benchmarks.load.LoadResult;
import io.quorlite.benchmarks.load.Puts;
import io.quorlite.benchmarks.servers.ServerGroup;
import io.quorlite.benchmarks.servers.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Measures puts while strace delays every fsync and fdatasync of both servers by 2 ms, to simulate a real disk. */
final class SlowSync {
    private static final Duration DELAY = Duration.ofMillis(2);
    private static final double WARM_UP_SECONDS = 80;
    private static final List<Integer> IN_FLIGHT = List.of(1, 16, 128, 1000);

    private final int keys;
    private final double seconds;

    private SlowSync(int keys, double seconds) {
        this.keys = keys;
        this.seconds = seconds;
    }

    static Scenario with(int keys, double seconds) {
        List<String> names = Stream.of(Value.values())
                .flatMap(value -> IN_FLIGHT.stream()
                        .map(width -> "put " + value.name + ", fdatasync 2 ms slower, " + width + " in flight"))
                .toList();
        List<String> strace = ServerProcess.delayingSyncs(DELAY);
        return new Scenario(
                "slow sync", Scenario.inOrder(Unit.PER_SECOND, names), strace, new SlowSync(keys, seconds)::run);
    }

    private List<Repetition> run(ServerGroup group) throws Exception {
        group.start();
        List<Repetition> samples = new ArrayList<>();
        try (ClusterConnections target = new ClusterConnections(group.clientPorts())) {
            target.awaitFirstPut(60);
            new WarmUp(group, target, keys).run(WARM_UP_SECONDS);
            for (Value value : Value.values()) {
                ClosedLoop puts = new ClosedLoop(new Puts(target, keys, value.bytes));
                for (int width : IN_FLIGHT) {
                    samples.add(sample(group, puts, width));
                }
            }
        }
        return samples;
    }

    private Repetition sample(ServerGroup group, ClosedLoop puts, int width) throws InterruptedException {
        puts.run(width, seconds); // unmeasured run, so that leftover work from the previous row is not counted
        group.resetPeak();
        long cpuBefore = group.cpuMicros();
        LoadResult seen = puts.run(width, seconds);
        return Repetition.of(seen, group.cpuMicros() - cpuBefore, group.peakBytes());
    }

    private enum Value {
        SMALL("256 B", 256),
        LARGE("1 KiB", 1024);

        private final String name;
        private final int bytes;

        Value(String name, int bytes) {
            this.name = name;
            this.bytes = bytes;
        }
    }
}
