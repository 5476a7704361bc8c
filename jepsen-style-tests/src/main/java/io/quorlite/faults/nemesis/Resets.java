package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.util.Random;

/** A fault that closes all connections between members with a TCP reset, at its start and again at its end. */
final class Resets implements Fault {
    private final FaultCluster cluster;

    Resets(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) {
        cluster.network().resetAll();
        return "every link";
    }

    @Override
    public void end() {
        cluster.network().resetAll();
    }

    @Override
    public long holdMillis(Random random) {
        return 100 + random.nextInt(900);
    }
}
