package io.quorlite.raft.engine;

import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.util.Utils;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Works around a SOFAJRaft bug that leaves a follower with a leader lease that never expires. A leader that is the only
 * voter sets its last leader timestamp to {@code Long.MAX_VALUE}. If it steps down while adding a second voter that
 * stopped responding, SOFAJRaft checks the old configuration once more, finds it healthy, and sets that value again.
 * The node then neither starts elections nor grants pre-votes until it is restarted.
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

    /** Resets a non-leader's endless lease. Waits for SOFAJRaft's lock, under which a leader steps down. */
    static void end(NodeImpl node) {
        if (!node.isLeader() && isEndless(node)) {
            LEADER_HEARD_MILLIS.setVolatile(node, Utils.monotonicMs());
        }
    }

    static boolean isEndless(NodeImpl node) {
        return (long) LEADER_HEARD_MILLIS.getVolatile(node) == Long.MAX_VALUE;
    }
}
