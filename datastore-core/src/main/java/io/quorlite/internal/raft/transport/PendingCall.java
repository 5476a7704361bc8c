package io.quorlite.internal.raft.transport;

/** A call that awaits its response. Confined to the connection's event loop once it is queued. */
final class PendingCall {
    final long requestId;
    final int kind;
    final long timeoutNanos;
    final ReplyListener listener;
    final long queuedNanos = System.nanoTime();

    /**
     * The call's deadline, on a clock that {@link PendingCalls} pauses while a fragmented response arrives. Set when
     * the request has been written.
     */
    long deadlineNanos;

    /**
     * The number of bytes sent through the connection's {@link SendWindow} up to the end of this request; 0 if the
     * request bypassed the window.
     */
    long position;

    PendingCall(long requestId, int kind, long timeoutNanos, ReplyListener listener) {
        this.requestId = requestId;
        this.kind = kind;
        this.timeoutNanos = timeoutNanos;
        this.listener = listener;
    }
}
