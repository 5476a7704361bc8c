package io.quorlite.internal.raft.transport;

/** Thrown if a peer rejects the handshake because this member was removed from the cluster. */
final class RemovedMemberException extends HandshakeException {
    private static final long serialVersionUID = 1;

    RemovedMemberException(String message) {
        super(message);
    }
}
