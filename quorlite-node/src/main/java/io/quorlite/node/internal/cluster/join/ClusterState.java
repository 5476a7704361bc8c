package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.DatastoreStatus;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.PeerCounts;

/** The Raft status and data size that the leader needs to process join requests. Thread-safe; does not block. */
public interface ClusterState {
    /** Returns this member's ID. */
    long memberId();

    /** Returns the leader's member ID, or 0 if there is no leader. */
    long leaderId();

    /** Returns the size of the data that a joining node will receive, in bytes. */
    long databaseBytes();

    /**
     * Returns the number of bytes that this member has sent to the member {@code memberId} since this member started.
     */
    default long sentBytes(long memberId) {
        return 0;
    }

    static ClusterState of(MemberStore store) {
        return new ClusterState() {
            @Override
            public long memberId() {
                return store.status().replication().memberId();
            }

            @Override
            public long leaderId() {
                return store.status().replication().leaderId();
            }

            @Override
            public long sentBytes(long memberId) {
                return store.counts().replication().peers().stream()
                        .filter(peer -> peer.memberId() == memberId)
                        .mapToLong(PeerCounts::sentBytes)
                        .sum();
            }

            @Override
            public long databaseBytes() {
                DatastoreStatus status = store.status();
                return status.databaseBytes();
            }
        };
    }
}
