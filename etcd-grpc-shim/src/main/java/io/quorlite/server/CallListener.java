package io.quorlite.server;

import org.jspecify.annotations.Nullable;

/** A listener for completed calls. It runs on the connection's event loop and must neither block nor throw. */
@FunctionalInterface
public interface CallListener {
    /**
     * Reports a completed call.
     *
     * @param method the full method name, such as {@code etcdserverpb.KV/Put}
     * @param traceParent the client's W3C {@code traceparent} header, or null if it sent none
     * @param nanos the time from the call's arrival until its last byte was sent or its client disconnected
     * @param code the numeric gRPC status code
     */
    void ended(String method, @Nullable String traceParent, long nanos, int code);
}
