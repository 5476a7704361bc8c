package io.quorlite.internal.raft.transport;

/** A call that awaits its response. */
record PendingCall(long requestId, int kind, long deadlineNanos, ReplyListener listener) {}
