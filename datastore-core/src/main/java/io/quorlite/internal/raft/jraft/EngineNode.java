package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.NodeManager;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.EnumOutter.ErrorType;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.error.RaftException;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexRequest;
import io.quorlite.sofajraft.rpc.RpcRequests.ReadIndexResponse;
import io.quorlite.sofajraft.rpc.RpcRequests.TimeoutNowRequest;
import io.quorlite.sofajraft.rpc.RpcResponseClosureAdapter;
import io.quorlite.sofajraft.util.ThreadPoolsFactory;
import io.quorlite.sofajraft.util.Utils;
import io.quorlite.sofajraft.util.timer.Timer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a SOFAJRaft node, and adds the operations that its public interface lacks. Thread-safe, except for start and
 * stop.
 */
public final class EngineNode {
    private final NodeImpl node;
    private final PeerId self;
    private final ReadIndexRequest readIndex;
    private final PairQuorums pairs;
    private final EngineInternals internals;
    private final ApplyRing applyRing = new ApplyRing();
    private final AtomicInteger proposing = new AtomicInteger(); // the threads inside submit()
    private volatile @Nullable DirectAppends appends; // null until the node has started
    private volatile boolean paused;
    private boolean started;

    public EngineNode(String group, PeerId self) {
        this.node = new NodeImpl(group, self);
        this.self = self;
        this.internals = new EngineInternals(node);
        this.pairs = new PairQuorums(internals, self);
        this.readIndex = ReadIndexRequest.newBuilder()
                .setGroupId(group)
                .setServerId(self.toString())
                .setPeerId(self.toString())
                .build();
    }

    public Node node() {
        return node;
    }

    public PairQuorums pairs() {
        return pairs;
    }

    /**
     * Starts the node. The caller must call {@link #stop} even if this fails.
     *
     * @param timers wraps the real election, vote and step-down timers
     */
    public boolean start(QuorliteNodeOptions options, UnaryOperator<Timer> timers) {
        NodeManager.getInstance().addAddress(self.getEndpoint());
        PeerTransport transport = options.transport();
        try {
            started = ScheduledRaftTimerFactory.startWithBackoff(
                    options.backoff(),
                    timers,
                    () -> transport == null
                            ? node.init(options)
                            : ReplicatorWakeUps.during(node.getGroupId(), transport, () -> node.init(options)));
        } catch (RuntimeException e) {
            // An interrupt ends the election of an only voter with an exception. The node is then complete, and no
            // other node can take its ID in this JVM until it has been stopped.
            started = NodeManager.getInstance().get(node.getGroupId(), self) == node;
            throw e;
        }
        if (started) {
            startElectionTimer();
            appends = new DirectAppends(node, transport == null ? null : transport.eventLoop());
        }
        return started;
    }

    /**
     * Replaces the queue of the apply thread. Call it when SOFAJRaft requests its log store: SOFAJRaft has then created
     * its own queue, but has not passed that queue to any component.
     */
    public void installApplyRing() {
        internals.setApplier(applyRing);
    }

    /**
     * Starts the election timer, which SOFAJRaft leaves off on a learner until a new leader appears, even after a
     * promotion. If that member had the longest log, no candidate could win. A learner requests no votes when its timer
     * expires.
     */
    private void startElectionTimer() {
        if (!node.isLeader()) {
            internals.electionTimer().start();
        }
    }

    /** Stops the node and waits uninterruptibly, because SOFAJRaft writes to the log until it has stopped. */
    public void stop() {
        if (started) { // shutdown would wait for components that were never created
            node.shutdown();
            awaitEnd();
        }
        NodeManager.getInstance().removeAddress(self.getEndpoint());
    }

    private void awaitEnd() {
        boolean interrupted = false;
        for (boolean ended = false; !ended; ) {
            try {
                node.join();
                ended = true;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Proposes an entry. The task's closure always runs, even if the node is stopping or has stopped. */
    public void propose(Task task) {
        submit(task, null);
    }

    static void propose(Node node, Task task) {
        try {
            node.apply(task);
        } catch (IllegalStateException e) {
            // The node is stopping, and still runs the closure.
        } catch (NullPointerException e) {
            // The node has stopped, and its queue is null.
            task.getDone().run(new Status(RaftError.ENODESHUTDOWN, "Node is shut down."));
        }
    }

    /** Proposes an entry like {@link #propose(Task)}, but appends it on the calling thread if that needs no wait. */
    public void proposeDirectly(Task task) {
        submit(task, appends);
    }

    private void submit(Task task, @Nullable DirectAppends direct) {
        proposing.incrementAndGet();
        try {
            if (paused) {
                ThreadPoolsFactory.runClosureInThread(
                        node.getGroupId(), task.getDone(), ProposalRejection.transferring());
            } else if (direct == null) {
                propose(node, task);
            } else {
                direct.propose(task);
            }
        } finally {
            proposing.decrementAndGet();
        }
    }

    /** Sets whether proposals are rejected as during a leadership transfer. The member remains the leader. */
    public void pauseProposals(boolean pause) {
        paused = pause;
    }

    /** Returns whether a proposal from before {@link #pauseProposals} may still be appended to the log. */
    public boolean isProposing() {
        return proposing.get() > 0 || internals.hasQueuedProposals();
    }

    /**
     * Returns whether a follower can accept entries. SOFAJRaft checks for one slot in the log ring, but may need two.
     * It would then wait under the node's lock, which the log thread needs to free a slot.
     */
    public boolean hasLogCapacity() {
        DirectAppends direct = appends;
        return direct == null || direct.hasLogCapacity();
    }

    /** Returns whether a thread holds the node's write lock. Does not block. */
    public boolean isLocked() {
        Lock lock = internals.readLock();
        if (!lock.tryLock()) {
            return true;
        }
        lock.unlock();
        return false;
    }

    /** Returns the index up to which the apply thread has been told to apply entries. */
    public long applyGoalIndex() {
        return applyRing.committedIndex();
    }

    /** Returns the last applied index, including configuration entries. It advances after a whole run of batches. */
    public long appliedIndex() {
        return applyRing.getLastAppliedIndex();
    }

    /**
     * Puts the node into its error state, in which it stops participating. SOFAJRaft does that automatically after log
     * and state machine errors, but not after vote store errors.
     */
    public void fail(Throwable cause) {
        RaftException error = new RaftException(ErrorType.ERROR_TYPE_STATE_MACHINE);
        error.setStatus(new Status(RaftError.EIO, "%s", cause));
        node.onError(error);
    }

    /**
     * Returns whether SOFAJRaft is the leader right now, which the apply thread may not know yet. Does not take
     * SOFAJRaft's lock.
     */
    public boolean leadsNow() {
        return node.isLeader(false);
    }

    /** Returns the index of the last log entry, or 0 before the start. Does not take SOFAJRaft's lock. */
    public long lastIndex() {
        return appends == null ? 0 : internals.lastIndex();
    }

    /** Returns the highest index known to be committed, or 0 before the start. Does not take SOFAJRaft's lock. */
    public long committedIndex() {
        return appends == null
                ? 0
                : Math.max(internals.ballots().getLastCommittedIndex(), applyRing.getLastCommittedIndex());
    }

    /**
     * Tells a voter to start an election now. Takes no lock. That is safe even during a configuration change, because
     * Raft allows an election at any time.
     *
     * @param term the term in which this member was the leader
     */
    public void requestElection(PeerTransport transport, long memberId, long term) {
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(self.toString())
                .setPeerId(PeerIds.of(memberId).toString())
                .setTerm(term)
                .build();
        transport.send(memberId, EngineMessage.TIMEOUT_NOW.kind(), ProtoBody.request(request));
    }

    /** Returns the newest configuration, which may not be applied yet. */
    public Configuration newestMembers() {
        return node.getCurrentConf();
    }

    /**
     * Works around a SOFAJRaft bug after which a former leader neither starts elections nor grants pre-votes. A sole
     * voter sets the time of its last leader contact to {@code Long.MAX_VALUE}, and does so again right after it has
     * stepped down while adding an unreachable voter. Takes the node's lock, and so waits for a step-down in progress.
     */
    public void endEndlessLease() {
        if (!node.isLeader() && internals.leaderContactMillis() == Long.MAX_VALUE) {
            internals.setLeaderContactMillis(Utils.monotonicMs());
        }
    }

    /**
     * Runs one ReadIndex round: confirms with a quorum that this member is still the leader. Calls SOFAJRaft's handler
     * directly instead of {@link Node#readIndex}, which saves a thread switch. Unlike that method, it does not wait for
     * the index to be applied.
     *
     * @param confirmed receives the commit index from the start of the round
     * @param failed runs if followers are lagging or still connecting, or if leadership was lost
     */
    public void confirmLeadership(LongConsumer confirmed, Runnable failed) {
        node.handleReadIndexRequest(readIndex, new RpcResponseClosureAdapter<ReadIndexResponse>() {
            @Override
            public void run(Status status) {
                if (status.isOk() && getResponse().getSuccess()) {
                    confirmed.accept(getResponse().getIndex());
                } else {
                    failed.run();
                }
            }
        });
    }
}
