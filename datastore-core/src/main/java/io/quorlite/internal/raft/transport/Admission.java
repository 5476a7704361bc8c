package io.quorlite.internal.raft.transport;

import org.jspecify.annotations.Nullable;

/**
 * Decides which members may open a peer connection, in addition to the handshake's checks of IDs and certificates.
 * Thread-safe; must not block.
 */
@FunctionalInterface
public interface Admission {
    /** Admits every member that knows the cluster ID. */
    Admission ALL = memberId -> false;

    /**
     * Returns whether the member was permanently removed. Returns false for an unknown member, which may be about to
     * join.
     */
    boolean removed(long memberId);

    /**
     * Returns the encoded incarnation IDs that this member knows, for the handshake; at most 65,535 bytes. An
     * incarnation ID is a random number that identifies one member's Raft directory, and so reveals a member that has
     * lost its data.
     */
    default byte[] incarnations() {
        return new byte[0];
    }

    /**
     * Compares the IDs of the members' Raft directories that a peer knows ({@link #incarnations}) with those that this
     * member knows. If no member has two different IDs, adopts the IDs that are new to this member.
     *
     * @param dialed whether this member opened the connection, so that the peer is known to be at the member's address
     * @return why the two members must not exchange messages, or null if they may
     */
    default @Nullable String conflict(long memberId, byte[] incarnations, boolean dialed) {
        return null;
    }
}
