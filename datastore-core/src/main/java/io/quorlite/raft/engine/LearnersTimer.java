package io.quorlite.raft.engine;

import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.util.RepeatedTimer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Starts the election timer of a node that starts as a learner. SOFAJRaft leaves that timer off, even after a
 * promotion. The new voter could then not be a candidate until another member has won an election, which is impossible
 * if the other logs are shorter.
 *
 * <p>A learner with a running timer notices a lost leader but requests no votes. Every newly joined member already
 * behaves that way.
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
