package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.util.Utils;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Works around a SOFAJRaft bug that leaves a follower believing forever that it has just heard from a leader. A leader
 * that is the only voter sets its last-leader-contact timestamp to {@code Long.MAX_VALUE}. If it steps down while
 * adding a second voter that stopped responding, SOFAJRaft checks the old configuration once more, finds it healthy,
 * and sets that value again. The node then neither starts elections nor grants pre-votes until it is restarted.
 */
final class EndlessLease {
    private static final VarHandle LEADER_HEARD_MILLIS = leaderHeardMillis();

    private EndlessLease() {}

    private static VarHandle leaderHeardMillis() {
        try {
            return MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVarHandle(NodeImpl.class, "lastLeaderTimestamp", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /**
     * Resets a follower's last-leader-contact timestamp to now if SOFAJRaft left it at {@code Long.MAX_VALUE}, so that
     * its election timeout can expire again. Takes SOFAJRaft's lock, and so waits for a step-down in progress.
     */
    static void end(NodeImpl node) {
        if (!node.isLeader() && isEndless(node)) {
            LEADER_HEARD_MILLIS.setVolatile(node, Utils.monotonicMs());
        }
    }

    static boolean isEndless(NodeImpl node) {
        return (long) LEADER_HEARD_MILLIS.getVolatile(node) == Long.MAX_VALUE;
    }
}
