package io.quorlite.internal.raft.jraft;

import com.lmax.disruptor.RingBuffer;
import io.quorlite.sofajraft.Closure;
import io.quorlite.sofajraft.FSMCaller;
import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.core.BallotBox;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.rpc.RpcUtils;
import io.quorlite.sofajraft.storage.LogManager;
import io.quorlite.sofajraft.storage.impl.LogManagerImpl;
import io.quorlite.sofajraft.util.RepeatedTimer;
import io.quorlite.sofajraft.util.ThreadPoolsFactory;
import io.quorlite.sofajraft.util.Utils;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock.WriteLock;

/**
 * All access to the private members of one SOFAJRaft node. Loading this class checks the name and type of each member,
 * so an incompatible SOFAJRaft fails before a node is started. No method takes the node's lock, except {@link #append}.
 */
record EngineInternals(NodeImpl node) {
    private static final VarHandle READ_LOCK = field(NodeImpl.class, "readLock", Lock.class);
    private static final VarHandle WRITE_LOCK = field(NodeImpl.class, "writeLock", Lock.class);
    private static final VarHandle TERM = field(NodeImpl.class, "currTerm", long.class);
    private static final VarHandle CONFIGURATION = field(NodeImpl.class, "conf", ConfigurationEntry.class);
    private static final VarHandle BALLOTS = field(NodeImpl.class, "ballotBox", BallotBox.class);
    private static final VarHandle LOG = field(NodeImpl.class, "logManager", LogManager.class);
    private static final VarHandle APPLIER = field(NodeImpl.class, "fsmCaller", FSMCaller.class);
    private static final VarHandle REPLICATORS = field(NodeImpl.class, "replicatorGroup", ReplicatorGroup.class);
    private static final VarHandle PROPOSALS = field(NodeImpl.class, "applyQueue", RingBuffer.class);
    private static final VarHandle ELECTION_TIMER = field(NodeImpl.class, "electionTimer", RepeatedTimer.class);
    private static final VarHandle LEADER_CONTACT = field(NodeImpl.class, "lastLeaderTimestamp", long.class);
    private static final VarHandle LAST_INDEX = field(LogManagerImpl.class, "lastLogIndex", long.class);
    private static final VarHandle TASK_ENTRY;
    private static final VarHandle TASK_DONE;
    private static final VarHandle TASK_TERM;
    private static final Constructor<?> NEW_TASK;
    private static final Method APPEND;

    static {
        try {
            Class<?> task = Class.forName(NodeImpl.class.getName() + "$LogEntryAndClosure");
            TASK_ENTRY = field(task, "entry", LogEntry.class);
            TASK_DONE = field(task, "done", Closure.class);
            TASK_TERM = field(task, "expectedTerm", long.class);
            NEW_TASK = task.getDeclaredConstructor();
            NEW_TASK.setAccessible(true);
            APPEND = NodeImpl.class.getDeclaredMethod("executeApplyingTasks", List.class);
            APPEND.setAccessible(true);
            releaseIdleThreads(Utils.class, "CLOSURE_EXECUTOR");
            releaseIdleThreads(RpcUtils.class, "RPC_CLOSURE_EXECUTOR");
            releaseIdleThreads(
                    Class.forName(ThreadPoolsFactory.class.getName() + "$GlobalThreadPoolHolder"), "INSTANCE");
        } catch (ReflectiveOperationException e) {
            throw incompatible(e);
        }
    }

    /**
     * Lets the threads of a process-wide pool exit when idle, so that they do not keep an application's class loader
     * alive after the last member has closed.
     */
    private static void releaseIdleThreads(Class<?> owner, String name) throws ReflectiveOperationException {
        var pool = (ThreadPoolExecutor) MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                .findStaticVarHandle(owner, name, ThreadPoolExecutor.class)
                .get();
        pool.setKeepAliveTime(10, TimeUnit.SECONDS);
        pool.allowCoreThreadTimeOut(true);
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw incompatible(e);
        }
    }

    private static LinkageError incompatible(ReflectiveOperationException cause) {
        return new LinkageError(
                "cannot access SOFAJRaft: " + cause
                        + "; use the quorlite-raft-engine of the same version as datastore-core",
                cause);
    }

    Lock readLock() {
        return (Lock) READ_LOCK.get(node);
    }

    WriteLock writeLock() {
        return (WriteLock) (Lock) WRITE_LOCK.get(node);
    }

    /** Returns the current term. The caller must hold the node's lock. */
    long term() {
        return (long) TERM.get(node);
    }

    /** Returns the newest configuration. The caller must hold the node's lock. */
    ConfigurationEntry configuration() {
        return (ConfigurationEntry) CONFIGURATION.get(node);
    }

    BallotBox ballots() {
        return (BallotBox) BALLOTS.get(node);
    }

    LogManager log() {
        return (LogManager) LOG.get(node);
    }

    /** Returns the log's last index without the log manager's lock, which SOFAJRaft holds during some disk reads. */
    long lastIndex() {
        return (long) LAST_INDEX.getVolatile((LogManagerImpl) log());
    }

    ReplicatorGroup replicators() {
        return (ReplicatorGroup) REPLICATORS.get(node);
    }

    RepeatedTimer electionTimer() {
        return (RepeatedTimer) ELECTION_TIMER.get(node);
    }

    /** Returns the time of the last contact with a leader, on SOFAJRaft's monotonic clock. */
    long leaderContactMillis() {
        return (long) LEADER_CONTACT.getVolatile(node);
    }

    void setLeaderContactMillis(long millis) {
        LEADER_CONTACT.setVolatile(node, millis);
    }

    void setApplier(FSMCaller applier) {
        APPLIER.set(node, applier);
    }

    /** Returns whether a proposal waits in the proposal ring, whose thread frees a slot only after the append. */
    boolean hasQueuedProposals() {
        RingBuffer<?> ring = (RingBuffer<?>) PROPOSALS.get(node);
        return ring != null && ring.remainingCapacity() < ring.getBufferSize();
    }

    /** Appends a proposal to the leader's log, as the thread of the proposal ring would. */
    void append(Task task) {
        LogEntry entry = new LogEntry();
        entry.setData(task.getData());
        try {
            Object queued = NEW_TASK.newInstance();
            TASK_ENTRY.set(queued, entry);
            TASK_DONE.set(queued, task.getDone());
            TASK_TERM.set(queued, task.getExpectedTerm());
            APPEND.invoke(node, List.of(queued));
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("failed to append a proposal to the Raft log", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw incompatible(e);
        }
    }
}
