package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A fault that suspends a node with {@code SIGSTOP} and resumes it with {@code SIGCONT}. */
final class Pause implements Fault {
    private final FaultCluster cluster;
    private final Targets targets;
    private List<Integer> hit = List.of();

    Pause(FaultCluster cluster, Targets targets) {
        this.cluster = cluster;
        this.targets = targets;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        hit = targets.choose(cluster, random);
        for (int member : hit) {
            cluster.node(member).pause();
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
            cluster.node(member).resume();
        }
    }

    /** Returns a duration between 0.5 s and 30 s, skewed toward short pauses. */
    @Override
    public long holdMillis(Random random) {
        return Math.round(500 * Math.pow(60, Math.pow(random.nextDouble(), 2)));
    }
}
