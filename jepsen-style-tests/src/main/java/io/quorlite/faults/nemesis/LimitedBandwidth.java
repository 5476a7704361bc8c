package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.cluster.LinkRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A fault that cuts a follower off while the cluster commits a megabyte, and then reconnects it at 1 Mbit/s. The
 * follower must catch up over that link.
 */
final class LimitedBandwidth implements Fault {
    private static final int BYTES_PER_SECOND = 125_000;
    private static final int MISSED_BYTES = 1_100_000;
    private static final long CUT_MILLIS = 3_000;

    private final FaultCluster cluster;
    private int follower;

    LimitedBandwidth(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws InterruptedException {
        int leader = Targets.LEADER.choose(cluster, random).get(0);
        follower = (leader + 1) % cluster.size();
        LinkRules rules = cluster.network().rules();
        for (int other = 0; other < cluster.size(); other++) {
            rules.block(other, follower);
        }
        try (Connection connection = Ballast.connect(cluster, leader)) {
            Ballast.rewrite(connection, MISSED_BYTES);
        } catch (SQLException e) {
            // another fault may have stopped the node
        }
        TimeUnit.MILLISECONDS.sleep(CUT_MILLIS);
        synchronized (rules) { // no data may pass between the two steps
            rules.heal();
            for (int other = 0; other < cluster.size(); other++) {
                rules.limit(other, follower, BYTES_PER_SECOND);
                rules.limit(follower, other, BYTES_PER_SECOND);
            }
        }
        return Targets.names(List.of(follower));
    }

    @Override
    public List<Integer> impaired() {
        return List.of(follower);
    }

    @Override
    public Duration catchUpLimit() {
        return Duration.ofSeconds(60);
    }

    @Override
    public void end() {
        cluster.network().rules().heal();
    }
}
