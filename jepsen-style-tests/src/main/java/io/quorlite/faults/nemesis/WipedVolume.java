package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.cluster.LinkRules;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A fault in which a voter starts with an empty volume, while the only other running nodes lack acknowledged writes.
 * Together they would be a quorum. Healing brings the volume and the stopped nodes back.
 */
final class WipedVolume implements Fault {
    /** How long the minority is cut off before the nodes are killed. */
    private static final long LAG_MILLIS = 1_000;

    private final FaultCluster cluster;
    private int wiped;

    WipedVolume(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        int leader = Targets.LEADER.choose(cluster, random).get(0);
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, cluster.size()).boxed().toList());
        Collections.shuffle(order, random);
        Collections.swap(order, order.indexOf(leader), order.size() - 1);
        List<Integer> lagging = order.subList(0, (order.size() - 1) / 2);
        wiped = order.get(lagging.size());
        LinkRules rules = cluster.network().rules();
        lagging.forEach(node -> order.forEach(other -> rules.block(other, node)));
        TimeUnit.MILLISECONDS.sleep(LAG_MILLIS);
        for (int node : order.subList(lagging.size(), order.size())) {
            cluster.node(node).kill();
        }
        cluster.network().resetAll(); // discards the entries that the blocked links have buffered
        rules.heal();
        Files.move(directory(), detached());
        if (!lagging.isEmpty()) { // a node without peers cannot tell an empty volume from its first start
            cluster.start(wiped);
        }
        return FaultCluster.name(wiped) + ", lagging " + Targets.names(lagging);
    }

    private Path directory() {
        return cluster.node(wiped).dataDirectory();
    }

    private Path detached() {
        return directory().resolveSibling(FaultCluster.name(wiped) + ".detached");
    }

    @Override
    public void end() throws IOException, InterruptedException {
        cluster.node(wiped).kill();
        if (Files.exists(directory())) {
            FileTrees.delete(directory());
        }
        Files.move(detached(), directory());
        cluster.startAll();
    }

    @Override
    public long holdMillis(Random random) {
        return 6_000 + random.nextInt(4_000);
    }
}
