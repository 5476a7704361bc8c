package io.quorlite.node.internal.support.http;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A response of the admin API. It always has a Content-Length, because the server never uses chunked encoding. */
public record AdminResponse(int status, String body) {
    private static final int BODY_BYTES_MAX = 16 << 20;

    private static final int CONTINUE = 100;

    /** Signals that a request was sent but no complete response arrived, so its outcome is unknown. */
    public static final class ResponseLostException extends IOException {
        private static final long serialVersionUID = 1;

        private final IOException reason;

        public ResponseLostException(IOException reason) {
            super(reason.getMessage(), reason);
            this.reason = reason;
        }

        public IOException reason() {
            return reason;
        }
    }

    /** A consumer of a successful response body that is too large to buffer. */
    @FunctionalInterface
    public interface Receiver {
        /**
         * Consumes the response body.
         *
         * @throws IOException only if {@code body} cannot be read; report other failures, such as a full local disk,
         *     with an unchecked exception
         */
        void receive(InputStream body, long length) throws IOException;
    }

    /** A producer of a request body that is too large to buffer. */
    public interface Sender {
        long length();

        /**
         * Writes the request body.
         *
         * @throws IOException only if {@code out} cannot be written; report other failures, such as an unreadable local
         *     file, with an unchecked exception
         */
        void send(OutputStream out) throws IOException;
    }

    /** Sends a request and blocks until its response has been read. */
    public static AdminResponse exchange(
            InputStream in,
            OutputStream out,
            String host,
            String method,
            String path,
            String body,
            Map<String, String> headers)
            throws IOException {
        return exchange(in, out, host, method, path, body, headers, null);
    }

    /**
     * Sends a request and blocks until its response has been read.
     *
     * @param host the value of the Host header
     * @param receiver consumes the body of a successful response, which is then returned with an empty body; null to
     *     buffer the body
     * @throws ResponseLostException if a failure occurs after the request was sent
     */
    public static AdminResponse exchange(
            InputStream in,
            OutputStream out,
            String host,
            String method,
            String path,
            String body,
            Map<String, String> headers,
            @Nullable Receiver receiver)
            throws IOException {
        byte[] content = body.getBytes(StandardCharsets.UTF_8);
        StringBuilder head = start(host, method, path);
        headers.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        if (content.length > 0) {
            head.append("Content-Type: application/json\r\n");
        }
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.write(finishHeaders(head, content.length));
        request.write(content);
        out.write(request.toByteArray());
        out.flush();
        try {
            return read(IncomingResponse.read(in), receiver);
        } catch (IOException e) {
            throw new ResponseLostException(e);
        }
    }

    /**
     * Uploads a large body after the server's {@code 100 Continue}, and blocks until the response has been read.
     *
     * @throws ResponseLostException if a failure occurs after the whole body was sent
     */
    public static AdminResponse upload(
            InputStream in, OutputStream out, String host, String method, String path, Sender sender)
            throws IOException {
        StringBuilder head = start(host, method, path).append("Expect: 100-continue\r\n");
        out.write(finishHeaders(head, sender.length()));
        out.flush();
        IncomingResponse first = IncomingResponse.read(in);
        if (first.status() != CONTINUE) {
            return read(first, null);
        }
        try {
            sender.send(out);
            out.flush();
        } catch (IOException e) {
            return readEarlyResponse(in, e);
        }
        try {
            return read(IncomingResponse.read(in), null);
        } catch (IOException e) {
            throw new ResponseLostException(e);
        }
    }

    /**
     * Reads the error response that a server may have sent before it aborted an upload. Rethrows {@code failure} if
     * there is none.
     */
    private static AdminResponse readEarlyResponse(InputStream in, IOException failure) throws IOException {
        try {
            return read(IncomingResponse.read(in), null);
        } catch (IOException e) {
            failure.addSuppressed(e);
            throw failure;
        }
    }

    private static StringBuilder start(String host, String method, String path) {
        return new StringBuilder()
                .append(method)
                .append(' ')
                .append(path)
                .append(" HTTP/1.1\r\nHost: ")
                .append(host)
                .append("\r\nConnection: close\r\nAccept: application/json\r\n");
    }

    private static byte[] finishHeaders(StringBuilder head, long length) {
        return head.append("Content-Length: ")
                .append(length)
                .append("\r\n\r\n")
                .toString()
                .getBytes(StandardCharsets.US_ASCII);
    }

    public boolean isOk() {
        return status / 100 == 2;
    }

    /**
     * Parses the body as an {@link ErrorReply} and converts it to an exception. Returns empty if the body is not in
     * that format.
     */
    public Optional<AgentException> error() {
        try {
            ErrorReply error = Json.read(body, ErrorReply.class);
            return error.isValid() ? Optional.of(error.toException()) : Optional.empty();
        } catch (AgentException malformed) {
            return Optional.empty();
        }
    }

    private static AdminResponse read(IncomingResponse response, @Nullable Receiver receiver) throws IOException {
        int status = response.status();
        long length = response.length();
        if (receiver != null && status / 100 == 2 && length >= 0) {
            receiver.receive(response.body(), length);
            return new AdminResponse(status, "");
        }
        if (length < 0) {
            throw new IOException("the response has no Content-Length");
        }
        if (length > BODY_BYTES_MAX) {
            throw new AgentException(
                    ErrorKind.INTERNAL_ERROR,
                    "TOO_LARGE",
                    "The node's response has " + length + " bytes, and this command reads at most " + BODY_BYTES_MAX
                            + ".",
                    "Read such a value with etcdctl.");
        }
        return new AdminResponse(status, response.text(BODY_BYTES_MAX));
    }
}
