package io.quorlite.internal.raft.jraft;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.Task;
import java.util.concurrent.locks.ReentrantReadWriteLock.WriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Appends a proposal to the leader's log on the calling thread. {@link Node#apply} would queue the proposal and wake a
 * thread, which then calls the same private method of SOFAJRaft as this class. That method checks the role and the term
 * under the node's lock. Thread-safe.
 *
 * <p>Callers include event loops, so they never wait for that lock, which SOFAJRaft holds while it writes the vote
 * file. A proposal takes SOFAJRaft's queue instead if the lock is held, if the log's disk queue is nearly full, or if
 * an earlier proposal is still queued. The last rule keeps the proposals of one thread in order.
 */
final class DirectAppends {
    /** The most slots of the log ring that are reserved for tasks that SOFAJRaft adds without checking for a slot. */
    private static final int RESERVED_SLOTS_MAX = 64;

    private final Node node;
    private final EngineInternals internals;
    private final @Nullable EventExecutor peerLoop;

    /** @param peerLoop the event loop that sends new entries to the followers; null without peer networking */
    DirectAppends(Node node, @Nullable EventExecutor peerLoop) {
        this.node = node;
        this.internals = new EngineInternals((NodeImpl) node);
        this.peerLoop = peerLoop;
    }

    /** Proposes an entry to a node that has started. The task's closure always runs. */
    void propose(Task task) {
        if (!tryAppend(task)) {
            EngineNode.propose(node, task);
        }
    }

    /** Appends on this thread, or returns false if the task must be queued. */
    boolean tryAppend(Task task) {
        WriteLock lock = internals.writeLock();
        // If this thread already holds the lock, it is in a callback in the middle of a SOFAJRaft state change, so
        // the proposal must be queued.
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return false;
        }
        try {
            if (!node.isLeader(false) || internals.hasQueuedProposals() || !hasLogCapacity()) {
                return false;
            }
            ReplicatorWakeUps.beginAppend(peerLoop);
            internals.append(task);
            return true;
        } finally {
            ReplicatorWakeUps.endAppend();
            lock.unlock();
        }
    }

    /** Returns whether entries can be appended without waiting for a slot in the log ring. */
    boolean hasLogCapacity() {
        int reserved = Math.min(RESERVED_SLOTS_MAX, node.getRaftOptions().getDisruptorBufferSize() / 2);
        return internals.log().hasAvailableCapacityToAppendEntries(reserved);
    }
}
