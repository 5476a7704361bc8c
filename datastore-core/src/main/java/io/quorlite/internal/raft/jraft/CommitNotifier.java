package io.quorlite.internal.raft.jraft;

import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.Replicator;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.util.ThreadId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a new commit index to followers and learners immediately if no further entry would carry it. SOFAJRaft would
 * wait for the next heartbeat, up to a fifth of the election timeout. This class sends a {@link OneWayHeartbeat} at
 * once. If that heartbeat is lost, the next periodic heartbeat carries the commit index.
 *
 * <p>A heartbeat carries the commit index only up to the member's acknowledged index, so the heartbeat waits for
 * outstanding acknowledgements. A member that has stopped acknowledging entries therefore gets no notifications.
 * Thread-safe.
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
                peer.sendIfAcknowledged();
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
        private final PeerId id;
        private final long memberId;
        private final ReplicatorGroup group;

        /** The commit index that the member has not been sent yet, or 0 if there is none. Guarded by this. */
        private long unsentIndex;

        Peer(PeerId id, ReplicatorGroup group) {
            this.id = id;
            this.memberId = PeerIds.memberId(id);
            this.group = group;
        }

        void offer(long index) {
            synchronized (this) {
                unsentIndex = index;
            }
            sendIfAcknowledged();
        }

        void sendIfAcknowledged() {
            if (takeUnsentIndex()) {
                OneWayHeartbeat.send(group, id);
            }
        }

        /**
         * Returns whether a heartbeat can now carry the unsent commit index. This method reads the follower's next
         * index under the lock, so that an AppendEntries response that is handled later still sees {@code unsentIndex}
         * and triggers the heartbeat.
         */
        private synchronized boolean takeUnsentIndex() {
            ThreadId replicator = unsentIndex == 0 ? null : group.getReplicator(id);
            if (replicator != null && Replicator.getNextIndexUnsafe(replicator) - 1 < unsentIndex) {
                return false;
            }
            unsentIndex = 0;
            return replicator != null;
        }
    }
}
