package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.util.List;
import java.util.Random;

/** A firewall that drops all traffic to the leader's peer port. The leader's own connections keep working. */
final class ClosedPort implements Fault {
    private final FaultCluster cluster;

    ClosedPort(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws InterruptedException {
        List<Integer> hit = Targets.LEADER.choose(cluster, random);
        cluster.network().rules().closePort(hit.get(0));
        return Targets.names(hit);
    }

    @Override
    public List<Integer> impaired() {
        return List.of();
    }

    @Override
    public void end() {
        cluster.network().rules().heal();
    }

    @Override
    public long holdMillis(Random random) {
        return 5_000 + random.nextInt(15_000);
    }
}
