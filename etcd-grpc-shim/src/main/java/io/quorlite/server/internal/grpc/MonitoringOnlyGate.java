package io.quorlite.server.internal.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorlite.server.internal.flow.CallOrigin;

/**
 * Rejects every call, whether over gRPC, JSON or a WebSocket, on a connection that may only read health checks and
 * metrics. A password or token does not lift the restriction. Thread-safe.
 */
final class MonitoringOnlyGate implements ServerInterceptor {
    private static final Status DENIED = Status.PERMISSION_DENIED.withDescription(
            "a metrics-only certificate may read only metrics and health checks; use a client certificate");

    private final AuditLog audit = new AuditLog();

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (CallOrigin.of(call).monitoringOnly()) {
            audit.denied(
                    CallOrigin.of(call).client(), call.getMethodDescriptor().getFullMethodName(), "");
            call.close(DENIED, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(call, headers);
    }
}
