package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.util.RepeatedTimer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Starts the election timer of a node that starts as a learner. SOFAJRaft leaves that timer off until the node follows
 * a new leader, even if the node is promoted. The promoted node then never becomes a candidate. If it also has the
 * longest log, no other member can win, and the cluster stays without a leader.
 *
 * <p>The running timer is harmless on a learner, which notices a lost leader but requests no votes. A newly joined
 * learner already has the timer running.
 */
final class LearnersTimer {
    private static final VarHandle ELECTION_TIMER = electionTimer();

    private LearnersTimer() {}

    private static VarHandle electionTimer() {
        try {
            return MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVarHandle(NodeImpl.class, "electionTimer", RepeatedTimer.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /** Starts the election timer unless it is running. Must be called on the thread that just started the node. */
    static void start(NodeImpl node) {
        if (!node.isLeader()) {
            ((RepeatedTimer) ELECTION_TIMER.get(node)).start();
        }
    }
}
