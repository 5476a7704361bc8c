package io.quorlite.agent.etcd.peer;

import io.quorlite.agent.etcd.tls.FileTls;
import io.quorlite.node.internal.support.http.IncomingResponse;
import io.quorlite.replication.PeerAddress;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking HTTP requests to another member's peer port. It uses a plain socket, because the JDK's HTTP clients
 * either have no timeout for a stalled body or do not report a truncated one. Thread-safe.
 */
public final class PeerClient {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int READ_MILLIS = 10_000;
    private static final int TEXT_BYTES_MAX = 4 << 20;

    private final Function<PeerAddress, @Nullable FileTls> certificates;

    /** @param certificates returns the certificates for a peer, or null for plaintext */
    public PeerClient(Function<PeerAddress, @Nullable FileTls> certificates) {
        this.certificates = certificates;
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
            FileTls tls = certificates.apply(peer);
            Socket socket = tls == null ? plain : tls.dialing(peer, plain);
            String request = method + " " + path + " HTTP/1.1\r\nHost: " + peer + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new Response(plain, IncomingResponse.read(new BufferedInputStream(socket.getInputStream())));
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

    /** A response whose body has not been read yet. A body without a stated length counts as empty. */
    public static final class Response implements AutoCloseable {
        private final Socket socket;
        private final IncomingResponse incoming;

        private Response(Socket socket, IncomingResponse incoming) {
            this.socket = socket;
            this.incoming = incoming;
        }

        public int status() {
            return incoming.status();
        }

        /** Returns whether the peer runs Quorlite. */
        public boolean isQuorlite() {
            return incoming.hasHeader(PeerRoutes.PRODUCT_HEADER);
        }

        /** Reads a body of at most 4 MiB. */
        public String text() throws IOException {
            return incoming.text(TEXT_BYTES_MAX);
        }

        /**
         * Copies the body to {@code out}.
         *
         * @throws EOFException if the body is truncated
         */
        public void transferTo(OutputStream out) throws IOException {
            incoming.transferTo(out);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
