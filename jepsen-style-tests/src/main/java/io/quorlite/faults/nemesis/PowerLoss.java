package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * A fault that simulates a power loss: disks drop their unsynced data, and the processes are killed and later
 * restarted.
 */
final class PowerLoss implements Fault {
    private final FaultCluster cluster;
    private final Targets targets;
    private List<Integer> hit = List.of();

    PowerLoss(FaultCluster cluster, Targets targets) {
        this.cluster = cluster;
        this.targets = targets;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        hit = targets.choose(cluster, random);
        for (int member : hit) {
            // Pause the process first: a node that outlives its disk could still respond, unlike a machine without
            // power.
            cluster.node(member).pause();
            cluster.disk(member, "a power loss").powerOff();
            cluster.node(member).kill();
        }
        return Targets.names(hit);
    }

    @Override
    public List<Integer> impaired() {
        return hit;
    }

    @Override
    public void end() throws IOException, InterruptedException {
        for (int member : hit) {
            cluster.disk(member, "a power loss").powerOn();
        }
        for (int member : hit) {
            cluster.start(member);
        }
    }

    @Override
    public long holdMillis(Random random) {
        return random.nextInt(2_000);
    }
}
