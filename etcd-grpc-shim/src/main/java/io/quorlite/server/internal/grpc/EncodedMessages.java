package io.quorlite.server.internal.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;

/** Adapts gRPC services so that interceptors see requests and responses as encoded bytes. */
public final class EncodedMessages {
    /**
     * A marshaller that passes encoded messages through without copying. gRPC's own version copies them, which is
     * unnecessary here because a request is read within {@code onMessage}, while its stream is still open.
     */
    public static final MethodDescriptor.Marshaller<InputStream> PASS_THROUGH = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private EncodedMessages() {}

    /** Returns {@code service} adapted to exchange encoded messages, or unchanged if it already does. */
    public static ServerServiceDefinition of(ServerServiceDefinition service) {
        boolean already = service.getMethods().stream()
                .allMatch(method -> method.getMethodDescriptor().getRequestMarshaller() == PASS_THROUGH);
        return already ? service : ServerInterceptors.useMarshalledMessages(service, PASS_THROUGH);
    }
}
