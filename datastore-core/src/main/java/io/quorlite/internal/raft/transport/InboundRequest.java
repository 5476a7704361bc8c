package io.quorlite.internal.raft.transport;

import java.util.concurrent.atomic.AtomicBoolean;

/** A request from a peer, with the means to respond to it. */
public final class InboundRequest implements PeerReply {
    private final PeerConnection connection;
    private final int kind;
    private final long requestId;

    private final AtomicBoolean answered;

    InboundRequest(PeerConnection connection, int kind, long requestId, int flags) {
        this.connection = connection;
        this.kind = kind;
        this.requestId = requestId;

        this.answered = new AtomicBoolean((flags & Frame.ONE_WAY) != 0);
    }

    public long fromMemberId() {
        return connection.memberId();
    }

    /** Closes the connection on which the request arrived. */
    public void disconnect(String reason) {
        connection.close(reason);
    }

    @Override
    public void send(byte[] payload) {
        send(FrameBody.of(payload));
    }

    public void send(FrameBody body) {
        respond(Frame.REPLY, body);
    }

    @Override
    public void fail(String message) {
        fail(Frame.FAILURE_FAILED, message);
    }

    /** Rejects the request as overloaded. It was not handled, so the caller may safely retry. */
    public void refuseOverloaded() {
        fail(Frame.FAILURE_OVERLOADED, "overloaded");
    }

    /** Rejects the request because no handler is registered for its kind. */
    public void refuseUnhandled() {
        fail(Frame.FAILURE_UNHANDLED, "this member has no handler for requests of kind " + kind);
    }

    private void fail(int failure, String message) {
        respond(Frame.REPLY | Frame.FAILURE, FrameBody.failure(failure, message));
    }

    private void respond(int flags, FrameBody body) {
        if (answered.compareAndSet(false, true)) {
            connection.reply(kind, flags, requestId, body);
        }
    }
}
