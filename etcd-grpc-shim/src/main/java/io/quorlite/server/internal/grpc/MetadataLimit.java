package io.quorlite.server.internal.grpc;

import io.grpc.Grpc;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorlite.internal.support.Loggers;

/**
 * Rejects requests whose metadata is too large with a descriptive error. gRPC's own rejection has no message.
 * Thread-safe.
 */
final class MetadataLimit implements ServerInterceptor {
    /**
     * The size limit of a call's gRPC metadata, far above the tracing headers that a Kubernetes API server forwards.
     * etcd allows 16 MiB, but Netty copies the whole header block again for every 16 KiB received, so metadata of that
     * size would block an event loop for seconds.
     */
    static final int BYTES_MAX = 1 << 20;

    /**
     * The metadata size limit that the HTTP/2 layer enforces and advertises to clients. It is higher than
     * {@link #BYTES_MAX}, so that most oversized requests reach this interceptor and get a descriptive error.
     */
    static final int READ_BYTES_MAX = 2 * BYTES_MAX;

    /** The overhead that HTTP/2 adds to the size of each header field. */
    private static final int FIELD_BYTES = 32;

    private final RejectionLog log = new RejectionLog(Loggers.getLogger(MetadataLimit.class));

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        long size = size(headers);
        if (size <= BYTES_MAX) {
            return next.startCall(call, headers);
        }
        String reason = "its metadata has " + size + " bytes; the limit is " + BYTES_MAX;
        log.log("rejected a call from {}: {}", call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), reason);
        call.close(Status.RESOURCE_EXHAUSTED.withDescription("the request is too large: " + reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static long size(Metadata headers) {
        long size = 0;
        for (byte[] part : InternalMetadata.serialize(headers)) {
            // names and values alternate, so each gets half of a field's overhead
            size += part.length + FIELD_BYTES / 2;
        }
        return size;
    }
}
