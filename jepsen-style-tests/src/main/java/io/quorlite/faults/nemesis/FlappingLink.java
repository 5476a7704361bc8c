package io.quorlite.faults.nemesis;

import io.quorlite.faults.TaskGroup;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.cluster.LinkRules;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A fault that cuts and restores the links of one node every few hundred milliseconds. */
final class FlappingLink implements Fault {
    private static final int PHASE_MILLIS_MAX = 1_500;

    private final FaultCluster cluster;
    private List<Integer> hit = List.of();
    private TaskGroup flapping = new TaskGroup();

    FlappingLink(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws InterruptedException {
        hit = (random.nextBoolean() ? Targets.LEADER : Targets.ONE).choose(cluster, random);
        Random phases = new Random(random.nextLong());
        LinkRules rules = cluster.network().rules();
        flapping = new TaskGroup();
        flapping.start("flapping-link", 0, () -> {
            for (int other = 0; other < cluster.size(); other++) {
                rules.block(hit.get(0), other);
                rules.block(other, hit.get(0));
            }
            TimeUnit.MILLISECONDS.sleep(phases.nextInt(PHASE_MILLIS_MAX));
            rules.heal();
            TimeUnit.MILLISECONDS.sleep(phases.nextInt(PHASE_MILLIS_MAX));
        });
        return Targets.names(hit);
    }

    @Override
    public List<Integer> impaired() {
        return hit;
    }

    @Override
    public void end() throws InterruptedException {
        flapping.stop();
    }

    @Override
    public long holdMillis(Random random) {
        return 10_000 + random.nextInt(20_000);
    }
}
