package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A fault that fills disks almost completely. A node that exits as a result is restarted after the space is freed. */
final class FullDiskFault implements Fault {
    private static final int LEFT_BYTES_MAX = 512 << 10;

    private final FaultCluster cluster;
    private final Targets targets;
    private List<Integer> hit = List.of();

    FullDiskFault(FaultCluster cluster, Targets targets) {
        this.cluster = cluster;
        this.targets = targets;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        hit = targets.choose(cluster, random);
        for (int member : hit) {
            cluster.disk(member, "a full disk").fill(random.nextInt(LEFT_BYTES_MAX));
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
            cluster.disk(member, "a full disk").empty();
        }
        for (int member : hit) {
            cluster.start(member);
        }
    }

    @Override
    public long holdMillis(Random random) {
        return 3_000 + random.nextInt(5_000);
    }
}
