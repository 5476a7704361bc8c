package io.quorlite.server.internal.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.LongConsumer;

/** The HTTP/1.1 encoding of one gRPC method's messages, such as JSON. Thread-safe. */
public interface HttpEncoding {
    /**
     * Parses an HTTP request body into protobuf-encoded messages, in order.
     *
     * @param body the body, which supports mark and reset
     * @param memory reserves memory: called with the number of bytes that parsing will allocate, and throws if they are
     *     not available
     * @throws StatusRuntimeException if the body is not a valid request for the method
     */
    List<byte[]> parseRequests(InputStream body, LongConsumer memory);

    /** Returns the content type of responses and errors. */
    String contentType();

    /**
     * Converts one protobuf-encoded response to this encoding and writes it to {@code body}, with a delimiter if the
     * method streams responses.
     */
    void writeResponse(InputStream message, OutputStream body) throws IOException;

    /**
     * Converts a gRPC error status to the HTTP error that is sent instead of a response, or after the last response of
     * a stream.
     */
    HttpReply errorReply(Status status);
}
