package io.quorlite.internal.raft.transport;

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
}
