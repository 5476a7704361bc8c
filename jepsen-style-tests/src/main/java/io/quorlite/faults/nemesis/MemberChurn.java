package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;

/**
 * A fault that changes the membership with the operator's commands. It removes a random member or the leader, demotes a
 * voter temporarily, or transfers leadership. A removed member later rejoins empty: it starts as a learner, receives a
 * snapshot and is promoted. The cluster may reject changes that would endanger the quorum.
 */
final class MemberChurn implements Fault {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(5);

    private enum Change {
        REMOVE,
        REMOVE_LEADER,
        DEMOTE,
        MOVE_LEADER
    }

    private final FaultCluster cluster;
    private Change change = Change.REMOVE;
    private int hit;

    MemberChurn(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws IOException, InterruptedException {
        change = Change.values()[random.nextInt(Change.values().length)];
        hit = random.nextInt(cluster.size());
        if (change == Change.REMOVE_LEADER) {
            int leader = cluster.awaitLeader(LEADER_LIMIT);
            hit = leader < 0 ? hit : leader;
        }
        boolean done = cluster.joining().isMember(hit) && begin();
        return change.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + FaultCluster.name(hit)
                + (done ? "" : ": rejected");
    }

    private boolean begin() throws IOException, InterruptedException {
        return switch (change) {
            case REMOVE, REMOVE_LEADER -> cluster.joining().remove(hit);
            case DEMOTE -> cluster.joining().runFor("demote", hit);
            case MOVE_LEADER -> cluster.joining().runFor("move-leader", hit);
        };
    }

    /**
     * Undoes the membership change. It makes only one attempt to rejoin a removed node, because a concurrent fault may
     * have cost the cluster its quorum, and that fault cannot be healed until this method returns. If the attempt
     * fails, the node rejoins after a later change, or at the end of the run.
     */
    @Override
    public void end() throws IOException, InterruptedException {
        if (change == Change.DEMOTE) {
            cluster.joining().runFor("promote", hit, "--auto");
        } else if (!cluster.joining().isMember(hit)) {
            cluster.tryRejoin(hit);
        }
    }

    @Override
    public long holdMillis(Random random) {
        return random.nextInt(3_000);
    }
}
