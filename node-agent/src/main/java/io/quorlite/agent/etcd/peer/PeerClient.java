package io.quorlite.agent.etcd.peer;

import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.replication.PeerAddress;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking HTTP requests to another member's peer port. It uses a plain socket, because the JDK's
 * HTTP clients either have no timeout for a stalled body or do not report a truncated one. Thread-safe.
 */
public final class PeerClient {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int READ_MILLIS = 10_000;
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int TEXT_BYTES_MAX = 4 << 20;
    private static final Pattern STATUS = Pattern.compile("^http/1\\.[01] (\\d{3})");
    private static final Pattern LENGTH = Pattern.compile("\r\ncontent-length: *(\\d{1,18})\r\n");

    private final @Nullable FileTls tls;

    /** @param tls null for plaintext */
    public PeerClient(@Nullable FileTls tls) {
        this.tls = tls;
    }

    /**
     * Sends a request and reads the head of the response. The caller must close the response.
     *
     * @throws IOException if the peer is unreachable, fails TLS verification, or sends nothing for ten seconds
     */
    public Response get(PeerAddress peer, String path) throws IOException {
        return send(peer, "GET", path, READ_MILLIS);
    }

    /**
     * Sends a {@code POST} request without a body, and returns the text of the response.
     *
     * @throws IOException unless Quorlite responds with status 200 within {@code timeout}
     */
    public String post(PeerAddress peer, String path, Duration timeout) throws IOException {
        try (Response response = send(peer, "POST", path, Math.toIntExact(timeout.toMillis()))) {
            if (!response.isQuorlite()) {
                throw new IOException("the server there is not Quorlite");
            }
            if (response.status() != 200) {
                throw new IOException(
                        response.status() == 404 ? "it is starting, or does not support the request" : response.text());
            }
            return response.text();
        }
    }

    private Response send(PeerAddress peer, String method, String path, int readMillis) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_MILLIS);
            plain.setSoTimeout(readMillis);
            Socket socket = tls == null ? plain : tls.dialing(peer, plain);
            String request = method + " " + path + " HTTP/1.1\r\nHost: " + peer + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            String head = head(in);
            Matcher status = STATUS.matcher(head);
            if (!status.find()) {
                throw new IOException("the server at " + peer + " does not respond with HTTP");
            }
            Matcher length = LENGTH.matcher(head);
            return new Response(
                    plain,
                    in,
                    Integer.parseInt(status.group(1)),
                    length.find() ? Long.parseLong(length.group(1)) : 0,
                    head.contains("\r\n" + PeerRoutes.PRODUCT_HEADER + ":"));
        } catch (IOException | RuntimeException e) {
            plain.close();
            throw e;
        }
    }

    /** Returns whether the peer is a running etcd. An unreachable peer is not. */
    public boolean isEtcd(PeerAddress peer) {
        try (Response response = get(peer, "/version")) {
            return !response.isQuorlite() && response.text().contains("\"etcdserver\"");
        } catch (IOException e) {
            return false;
        }
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_BYTES_MAX) {
                throw new EOFException("the peer sent no complete HTTP response");
            }
            head.append((char) next);
        }
        return head.toString().toLowerCase(Locale.ROOT);
    }

    /** A response whose body has not been read yet. A body without a stated length counts as empty. */
    public static final class Response implements AutoCloseable {
        private final Socket socket;
        private final InputStream in;
        private final int status;
        private final long length;
        private final boolean quorlite;

        private Response(Socket socket, InputStream in, int status, long length, boolean quorlite) {
            this.socket = socket;
            this.in = in;
            this.status = status;
            this.length = length;
            this.quorlite = quorlite;
        }

        public int status() {
            return status;
        }

        /** Returns whether the peer runs Quorlite. */
        public boolean isQuorlite() {
            return quorlite;
        }

        /** Reads a body of at most 4 MiB. */
        public String text() throws IOException {
            if (length > TEXT_BYTES_MAX) {
                throw new IOException("the peer's response has " + length + " bytes; the limit is " + TEXT_BYTES_MAX);
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            transferTo(bytes);
            return bytes.toString(StandardCharsets.UTF_8);
        }

        /**
         * Copies the body to {@code out}.
         *
         * @throws EOFException if the body is truncated
         */
        public void transferTo(OutputStream out) throws IOException {
            byte[] buffer = new byte[64 << 10];
            for (long left = length; left > 0; ) {
                int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (read < 0) {
                    throw new EOFException("the peer closed the connection " + left + " bytes before the end");
                }
                out.write(buffer, 0, read);
                left -= read;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
