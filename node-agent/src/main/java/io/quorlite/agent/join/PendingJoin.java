package io.quorlite.agent.join;

import io.quorlite.agent.pki.LeafIdentity;

/**
 * A pending join: a node that has been admitted but is not a full member yet. The record {@code joining/<member id>} is
 * deleted when the join completes or is rolled back.
 *
 * @param deadline the wall clock time at which the join is rolled back, in milliseconds since the epoch
 */
public record PendingJoin(
        String memberId, String name, String peerAddress, String tokenId, String keyHash, long deadline) {
    static final String RECORDS = "joining/";

    static String recordName(long memberId) {
        return RECORDS + LeafIdentity.hex(memberId);
    }

    /** Returns a copy whose deadline has passed. */
    PendingJoin expired() {
        return new PendingJoin(memberId, name, peerAddress, tokenId, keyHash, 0);
    }

    public long id() {
        return Long.parseUnsignedLong(memberId, 16);
    }
}
