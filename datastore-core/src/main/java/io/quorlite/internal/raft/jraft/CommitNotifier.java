package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.Replicator;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorlite.sofajraft.rpc.RpcResponseClosureAdapter;
import io.quorlite.sofajraft.util.ThreadId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a new commit index to followers and learners immediately if no further entry would carry it. SOFAJRaft would
 * wait for the next heartbeat, up to a fifth of the election timeout. This class triggers a heartbeat at once, with at
 * most one in flight per member.
 *
 * <p>A heartbeat carries the commit index only up to the member's acknowledged index, so the heartbeat waits for
 * outstanding acknowledgements. Thread-safe.
 */
public final class CommitNotifier implements ReplicationListener {
    private final long selfId;
    private volatile @Nullable ReplicatorGroup replicators;
    /** The Raft configuration from which {@link #peers}, the members to notify, was built. Apply thread only. */
    private @Nullable Configuration notified;

    private volatile List<Peer> peers = List.of();

    public CommitNotifier(long selfId) {
        this.selfId = selfId;
    }

    @Override
    public void replicators(ReplicatorGroup group) {
        replicators = group;
    }

    /**
     * Notifies the other members that the log is committed up to {@code index}, its last entry. Called on the leader's
     * apply thread.
     */
    public void committed(long index, Configuration members) {
        ReplicatorGroup group = replicators;
        if (group == null) {
            return;
        }
        if (members != notified) {
            notified = members;
            peers = peersOf(members, group);
        }
        for (Peer peer : peers) {
            peer.offer(index);
        }
    }

    @Override
    public void answered(long memberId) {
        for (Peer peer : peers) {
            if (peer.memberId == memberId) {
                peer.answered();
            }
        }
    }

    private List<Peer> peersOf(Configuration members, ReplicatorGroup group) {
        List<Peer> made = new ArrayList<>();
        List<PeerId> all = new ArrayList<>(members.listPeers());
        all.addAll(members.listLearners());
        for (PeerId peer : all) {
            if (PeerIds.memberId(peer) != selfId) {
                made.add(new Peer(peer, group));
            }
        }
        return made;
    }

    private static final class Peer {
        private enum State {
            IDLE,
            /**
             * The leader is waiting for the follower to acknowledge the committed entries, because until then a
             * heartbeat cannot carry the new commit index.
             */
            WAITING,
            /** A heartbeat with the new commit index is in flight to the follower. */
            TELLING
        }

        private final PeerId id;
        private final long memberId;
        private final ReplicatorGroup group;
        private State state = State.IDLE; // guarded by this
        private long wanted; // guarded by this

        Peer(PeerId id, ReplicatorGroup group) {
            this.id = id;
            this.memberId = PeerIds.memberId(id);
            this.group = group;
        }

        void offer(long index) {
            synchronized (this) {
                wanted = Math.max(wanted, index);
                if (state != State.IDLE) {
                    return;
                }
            }
            sendOrWait();
        }

        void answered() {
            synchronized (this) {
                if (state != State.WAITING) {
                    return;
                }
            }
            sendOrWait();
        }

        private void sendOrWait() {
            ThreadId replicator = group.getReplicator(id);
            long sent;
            synchronized (this) {
                if (state == State.TELLING) {
                    return; // another thread is sending the heartbeat
                }
                if (replicator == null) {
                    state = State.IDLE;
                    return;
                }
                // Read under the lock, so that a response handled after this point sees the state WAITING.
                if (Replicator.getNextIndexUnsafe(replicator) - 1 < wanted) {
                    state = State.WAITING;
                    return;
                }
                state = State.TELLING;
                sent = wanted;
            }
            group.sendHeartbeat(id, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
                @Override
                public void run(Status status) {
                    heartbeatDone(sent, status.isOk());
                }
            });
        }

        private void heartbeatDone(long sent, boolean ok) {
            synchronized (this) {
                state = State.IDLE;
                if (!ok || wanted <= sent) {
                    return;
                }
            }
            sendOrWait();
        }
    }
}
