package io.quorlite.internal.raft.transport;

import java.io.IOException;

/** Signals that a request got no regular response from its peer. Has no stack trace. */
public final class PeerUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    /** Whether the peer may have handled the request. */
    public enum Kind {
        /** The peer has not handled the request and never will, so it is safe to retry. */
        UNSENT,
        /** The request may have been sent, so the peer may have handled it or may still do so. */
        UNKNOWN
    }

    /** The reason why a request to a peer got no regular response. */
    public enum Reason {
        /** There is no connection to the peer at the moment. */
        NOT_CONNECTED(Kind.UNSENT),
        /** A queue is full, on this member or on the peer. */
        OVERLOADED(Kind.UNSENT),
        /** The request exceeds the frame size limit. */
        TOO_LARGE(Kind.UNSENT),
        /** The peer does not know this kind of request. */
        UNHANDLED(Kind.UNSENT),
        /** No response arrived before the timeout. */
        TIMEOUT(Kind.UNKNOWN),
        /** The connection was lost before the response arrived. */
        CONNECTION_LOST(Kind.UNKNOWN),
        /** The peer received the request, but its handler failed. */
        FAILED(Kind.UNKNOWN);

        private final Kind kind;

        Reason(Kind kind) {
            this.kind = kind;
        }
    }

    private final Reason reason;

    PeerUnavailableException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Kind kind() {
        return reason.kind;
    }

    public Reason reason() {
        return reason;
    }

    /**
     * Skips the stack trace. A broken connection can create thousands of these exceptions, and their traces are
     * uninformative.
     */
    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
