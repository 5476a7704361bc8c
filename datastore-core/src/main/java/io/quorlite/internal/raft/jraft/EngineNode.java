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
import io.quorlite.sofajraft.util.timer.Timer;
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
    private volatile @Nullable UnlockedIndexes indexes;
    private boolean started;

    public EngineNode(String group, PeerId self) {
        this.node = new NodeImpl(group, self);
        this.self = self;
        this.pairs = new PairQuorums(node, self);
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
        started = ScheduledRaftTimerFactory.startWithBackoff(
                options.backoff(),
                timers,
                () -> transport == null
                        ? node.init(options)
                        : ReplicatorWakeUps.during(node.getGroupId(), transport, () -> node.init(options)));
        if (started) {
            LearnersTimer.start(node);
            indexes = new UnlockedIndexes(node);
        }
        return started;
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
    public static void propose(Node node, Task task) {
        try {
            node.apply(task);
        } catch (IllegalStateException e) {
            // The node is stopping, and still runs the closure.
        } catch (NullPointerException e) {
            // The node has stopped, and its queue is null.
            task.getDone().run(new Status(RaftError.ENODESHUTDOWN, "Node is shut down."));
        }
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
        UnlockedIndexes now = indexes;
        return now == null ? 0 : now.last();
    }

    /** Returns the highest index known to be committed, or 0 before the start. Does not take SOFAJRaft's lock. */
    public long committedIndex() {
        UnlockedIndexes now = indexes;
        return now == null ? 0 : now.committed();
    }

    /**
     * Tells a voter to start an election now, as the last step of a leadership transfer does. Takes no lock, and unlike
     * a transfer it also works during a configuration change. That is safe, because Raft allows an election at any
     * time.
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

    /** Works around a SOFAJRaft bug after which a former leader never starts an election; see {@link EndlessLease}. */
    public void endEndlessLease() {
        EndlessLease.end(node);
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
