package io.quorlite.internal.raft.transport;

/** Sends the response to one request. Only the first response is sent. Thread-safe; never blocks. */
public interface PeerReply {
    /** Sends the response, unless the request was one-way or its connection is closed. Does not keep {@code payload}. */
    void send(byte[] payload);

    /**
     * Sends the response to a successful request, unless the caller {@linkplain ReplyListener#infersSuccess learns of
     * the success in another way}.
     */
    default void confirm(byte[] payload) {
        send(payload);
    }

    /** Reports that the request failed. The caller sees an unknown outcome with this message. */
    void fail(String message);
}
