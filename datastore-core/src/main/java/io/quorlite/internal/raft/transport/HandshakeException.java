package io.quorlite.internal.raft.transport;

import java.io.IOException;

/** Thrown if a handshake fails because the peer rejected us or is not the expected member. */
class HandshakeException extends IOException {
    private static final long serialVersionUID = 1;

    HandshakeException(String message) {
        super(message);
    }
}
