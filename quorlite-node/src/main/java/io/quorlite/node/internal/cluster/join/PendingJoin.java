package io.quorlite.node.internal.cluster.join;

import io.quorlite.node.internal.cluster.pki.LeafIdentity;

/**
 * A join in progress: the cluster has accepted the node's join request, but has not yet assigned the node its role as a
 * voter or a permanent learner. It is stored in the cluster metadata as {@code joining/<member id>}, and deleted when
 * the join completes or is rolled back.
 *
 * @param deadline the wall clock time at which the join is rolled back, in milliseconds since the epoch
 */
public record PendingJoin(
        String memberId, String name, String peerAddress, String tokenId, String keyHash, long deadline) {
    static final String RECORDS = "joining/";

    static String recordName(long memberId) {
        return RECORDS + LeafIdentity.hex(memberId);
    }

    /** Returns a copy whose deadline is in the past, so that the leader rolls the join back. */
    PendingJoin expired() {
        return new PendingJoin(memberId, name, peerAddress, tokenId, keyHash, 0);
    }

    public long id() {
        return Long.parseUnsignedLong(memberId, 16);
    }
}
