package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A fault that shifts some nodes' wall clocks by up to ten minutes, or changes their speed. Monotonic clocks are
 * unaffected.
 */
final class ClockJumps implements Fault {
    private record Skew(String words, Duration offset, double speed) {
        static Skew by(long seconds) {
            return new Skew((seconds > 0 ? "+" : "") + seconds + " s", Duration.ofSeconds(seconds), 1);
        }

        static Skew at(double speed) {
            return new Skew("x" + speed, Duration.ZERO, speed);
        }
    }

    private static final List<Skew> CLOCKS =
            List.of(Skew.by(-600), Skew.by(600), Skew.by(-5), Skew.by(5), Skew.at(2), Skew.at(0.5));

    private final FaultCluster cluster;

    ClockJumps(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) {
        StringBuilder what = new StringBuilder();
        for (int member = 0; member < cluster.size(); member++) {
            if (random.nextBoolean()) {
                Skew skew = CLOCKS.get(random.nextInt(CLOCKS.size()));
                cluster.clock(member).set(skew.offset(), skew.speed());
                what.append(what.isEmpty() ? "" : ", ")
                        .append(FaultCluster.name(member))
                        .append(' ')
                        .append(skew.words());
            }
        }
        return what.isEmpty() ? "no node" : what.toString();
    }

    @Override
    public List<Integer> impaired() {
        return List.of();
    }

    @Override
    public void end() {
        for (int member = 0; member < cluster.size(); member++) {
            cluster.clock(member).set(Duration.ZERO, 1);
        }
    }
}
