package io.quorlite.server.internal.grpc;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/**
 * Rejects unparsable requests with INTERNAL, as grpc-go does. By default, grpc-java treats them as a server failure: it
 * responds with UNKNOWN and logs a stack trace. Stateless.
 */
final class MalformedRequests implements ServerInterceptor {
    private MalformedRequests() {}

    /**
     * Wraps {@code service} with this interceptor and {@code others}. Requests are parsed only after they have passed
     * the interceptors, so the interceptors see encoded bytes and can catch parse failures.
     */
    static ServerServiceDefinition wrap(BindableService service, ServerInterceptor... others) {
        List<ServerInterceptor> interceptors = new ArrayList<>(List.of(others));
        interceptors.add(new MalformedRequests());
        return ServerInterceptors.intercept(EncodedMessages.of(service.bindService()), interceptors);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q bytes) {
                try {
                    super.onMessage(bytes);
                } catch (StatusRuntimeException e) {
                    if (e.getStatus().getCode() != Status.Code.INTERNAL) {
                        throw e;
                    }
                    refused = true;
                    call.close(Status.INTERNAL.withDescription(text(e)), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) { // after a parse failure the service has no request to handle
                    super.onHalfClose();
                }
            }
        };
    }

    private static String text(StatusRuntimeException malformed) {
        Throwable cause = malformed.getCause() == null ? malformed : malformed.getCause();
        return "grpc: error unmarshalling request: " + cause.getMessage();
    }
}
