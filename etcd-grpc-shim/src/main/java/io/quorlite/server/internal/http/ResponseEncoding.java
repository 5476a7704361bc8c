package io.quorlite.server.internal.http;

import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** The form in which an {@link HttpCall} sends responses and errors. Thread-safe. */
public interface ResponseEncoding {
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
