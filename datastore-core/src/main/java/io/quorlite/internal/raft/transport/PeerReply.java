package io.quorlite.internal.raft.transport;

/** Sends the response to one request. Only the first response is sent. Thread-safe; never blocks. */
public interface PeerReply {
    /**
     * Sends the response, unless the request was one-way or its connection is closed. Does not keep {@code payload}.
     */
    void send(byte[] payload);

    /** Reports that the request failed. The caller sees an unknown outcome with this message. */
    void fail(String message);
}
