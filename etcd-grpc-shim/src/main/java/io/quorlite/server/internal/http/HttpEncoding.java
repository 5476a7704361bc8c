package io.quorlite.server.internal.http;

import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.util.List;
import java.util.function.LongConsumer;

/** The HTTP/1.1 encoding of one gRPC method's messages, such as JSON. Thread-safe. */
public interface HttpEncoding extends ResponseEncoding {
    /**
     * Parses an HTTP request body into protobuf-encoded messages, in order.
     *
     * @param body the body, which supports mark and reset
     * @param memory reserves memory: called with the number of bytes that parsing will allocate, and throws if they are
     *     not available
     * @throws StatusRuntimeException if the body is not a valid request for the method
     */
    List<byte[]> parseRequests(InputStream body, LongConsumer memory);
}
