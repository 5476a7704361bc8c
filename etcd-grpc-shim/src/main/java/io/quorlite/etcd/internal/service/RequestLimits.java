package io.quorlite.etcd.internal.service;

import com.google.protobuf.MessageLite;
import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.internal.codec.StatusMapper;

/**
 * The size limits of requests.
 *
 * @param requestBytesMax the size limit of an encoded write request, in bytes; etcd's default is 1.5 MiB
 */
public record RequestLimits(int requestBytesMax) {
    /**
     * The extra bytes beyond {@link #requestBytesMax} that gRPC accepts, as in etcd, so that a slightly oversized
     * request gets etcd's error instead of gRPC's.
     */
    static final int OVERHEAD_BYTES = 512 * 1024;

    /**
     * The bytes that etcd adds when it wraps a request in a Raft log entry. As in etcd, they count towards the request
     * size limit.
     */
    private static final int ENTRY_BYTES = 20;

    /** Returns the size limit of an inbound gRPC message, in bytes. */
    public int messageBytesMax() {
        return requestBytesMax + OVERHEAD_BYTES;
    }

    /** Rejects a write that etcd would reject as too large. Reads are not subject to this limit. */
    void checkWrite(MessageLite request) {
        if (request.getSerializedSize() + ENTRY_BYTES > requestBytesMax) {
            throw new StatusRuntimeException(StatusMapper.REQUEST_TOO_LARGE);
        }
    }
}
