package io.quorlite.agent.node;

import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import io.quorlite.node.internal.host.config.Sizes;

/** Explains why a starting node does not serve clients yet. Stateless. */
final class StartupMessage {
    private StartupMessage() {}

    static String of(String name, boolean hasLeader, int members, SnapshotProgress snapshot) {
        return "node " + name + " " + activity(hasLeader, members, snapshot);
    }

    private static String activity(boolean hasLeader, int members, SnapshotProgress snapshot) {
        if (!hasLeader) {
            return members == 0
                    ? "is waiting for the cluster's leader to contact it"
                    : "is waiting for a leader: the cluster has " + members + " members, and a quorum must be running";
        }
        if (snapshot.bytes() == 0) {
            return "is catching up with the leader";
        }
        return snapshot.bytes() < snapshot.totalBytes()
                ? "is receiving a snapshot: " + Sizes.format(snapshot.bytes()) + " of "
                        + Sizes.format(snapshot.totalBytes())
                : "is verifying a snapshot of " + Sizes.format(snapshot.bytes());
    }
}
