package io.quorlite.remote.internal.wire;

import java.util.Map;

/** The receiver of a gRPC call's response. Its methods run under the connection's lock, and must not block. */
public interface ResponseListener {
    /** Receives the response headers, with which the server accepts the call. */
    default void onHeaders(Map<String, String> headers) {}

    void onMessage(byte[] message);

    /** Receives the call's status. Called once, and last. */
    void onClose(GrpcStatus status);
}
