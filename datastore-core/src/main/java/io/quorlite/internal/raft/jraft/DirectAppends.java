package io.quorlite.internal.raft.jraft;

import com.lmax.disruptor.RingBuffer;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.storage.LogManager;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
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
public final class DirectAppends {
    /**
     * The number of free slots that SOFAJRaft's queue of log writes must have for an append on the calling thread.
     * SOFAJRaft blocks if that queue is full, and other threads add a few tasks to the queue without the node's lock.
     */
    private static final int DISK_QUEUE_SLOTS_MIN = 64;

    private static final Field LOCK = field(NodeImpl.class, "writeLock");
    private static final Field QUEUE = field(NodeImpl.class, "applyQueue");
    private static final Field LOG = field(NodeImpl.class, "logManager");
    private static final Constructor<?> NEW_TASK;
    private static final Field ENTRY;
    private static final Field DONE;
    private static final Field TERM;
    private static final Method APPEND;

    static {
        try {
            Class<?> task = Class.forName(NodeImpl.class.getName() + "$LogEntryAndClosure");
            NEW_TASK = accessible(task.getDeclaredConstructor());
            ENTRY = field(task, "entry");
            DONE = field(task, "done");
            TERM = field(task, "expectedTerm");
            APPEND = accessible(NodeImpl.class.getDeclaredMethod("executeApplyingTasks", List.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("SOFAJRaft's node has changed the way it appends proposals", e);
        }
    }

    private final Node node;
    private final @Nullable EventExecutor peerLoop;

    /** @param peerLoop the event loop that sends new entries to the followers; null without peer networking */
    public DirectAppends(Node node, @Nullable EventExecutor peerLoop) {
        this.node = node;
        this.peerLoop = peerLoop;
    }

    /** Proposes an entry to a node that has started. The task's closure always runs. */
    public void propose(Task task) {
        if (!tryAppend(task)) {
            EngineNode.propose(node, task);
        }
    }

    /** Appends on this thread, or returns false if the task must be queued. */
    boolean tryAppend(Task task) {
        try {
            WriteLock lock = (WriteLock) LOCK.get(node);
            // If this thread already holds the lock, it is in a callback in the middle of a SOFAJRaft state change, so
            // the proposal must be queued.
            if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
                return false;
            }
            try {
                if (!node.isLeader(false) || !isQueueEmpty() || !hasDiskQueueCapacity()) {
                    return false;
                }
                append(task);
                return true;
            } finally {
                lock.unlock();
            }
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("failed to append a proposal to the Raft log", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call SOFAJRaft's node", e);
        }
    }

    /** Returns whether all queued proposals are appended: the queue's thread frees their slots only after that. */
    private boolean isQueueEmpty() throws IllegalAccessException {
        RingBuffer<?> queue = (RingBuffer<?>) QUEUE.get(node);
        return queue.remainingCapacity() == queue.getBufferSize();
    }

    private boolean hasDiskQueueCapacity() throws IllegalAccessException {
        return ((LogManager) LOG.get(node)).hasAvailableCapacityToAppendEntries(DISK_QUEUE_SLOTS_MIN);
    }

    private void append(Task task) throws ReflectiveOperationException {
        LogEntry entry = new LogEntry();
        entry.setData(task.getData());
        Object queued = NEW_TASK.newInstance();
        ENTRY.set(queued, entry);
        DONE.set(queued, task.getDone());
        TERM.setLong(queued, task.getExpectedTerm());
        ReplicatorWakeUps.beginAppend(peerLoop);
        try {
            APPEND.invoke(node, List.of(queued));
        } finally {
            ReplicatorWakeUps.endAppend();
        }
    }

    private static Field field(Class<?> owner, String name) {
        try {
            return accessible(owner.getDeclaredField(name));
        } catch (NoSuchFieldException e) {
            throw new LinkageError(owner.getName() + " has no field " + name, e);
        }
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }
}
