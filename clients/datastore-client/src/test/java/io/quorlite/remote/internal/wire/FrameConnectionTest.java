package io.quorlite.remote.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RealTime
@Timeout(120)
@JdkSensitive
class FrameConnectionTest implements ResponseListener {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 60_000;

    private final CompletableFuture<GrpcStatus> closed = new CompletableFuture<>();
    private final CompletableFuture<byte[]> response = new CompletableFuture<>();
    private final CompletableFuture<Socket> accepted = new CompletableFuture<>();

    @Override
    public void onMessage(byte[] message) {
        response.complete(message);
    }

    @Override
    public void onClose(GrpcStatus status) {
        closed.complete(status);
        response.completeExceptionally(new IOException(status.text()));
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK));
    }

    /** Starts a call on a server that sends only its preface. */
    private FrameConnection call(ServerSocket server) throws Exception {
        var unused = accepted.completeAsync(() -> {
            try {
                Socket socket = server.accept();
                socket.getOutputStream().write(Frames.PREFACE.getBytes(StandardCharsets.US_ASCII));
                return socket;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return call(LOOPBACK, server.getLocalPort());
    }

    private FrameConnection call(String host, int port) throws Exception {
        FrameConnection connection = FrameConnection.open(host, port, null, TIMEOUT_MILLIS);
        connection.start(SessionStream.METHOD, Map.of(), this);
        return connection;
    }

    /** The server reads nothing until the client has queued more than the socket's buffers hold. */
    @Test
    void sendsWithoutBlockingAndReassemblesFrames() throws Exception {
        byte[] message = new byte[4 << 20];
        new Random(1).nextBytes(message);
        try (ServerSocket server = listen();
                FrameConnection connection = call(server)) {
            for (int i = 0; i < 5; i++) {
                connection.send(Frames.frame(Frames.MESSAGE, message));
            }
            var unused = CompletableFuture.runAsync(() -> {
                try (Socket echo = accepted.join()) {
                    echo.getInputStream().skipNBytes(Frames.PREFACE.length());
                    echo.getInputStream().transferTo(echo.getOutputStream());
                } catch (IOException e) {
                    response.completeExceptionally(e);
                }
            });
            connection.await(response, Long.MAX_VALUE);
            assertThat(ByteBuffer.wrap(response.get())).isEqualTo(ByteBuffer.wrap(message));
        }
    }

    @Test
    void closesConnectionAfterAnOversizedFrame() throws Exception {
        try (ServerSocket server = listen();
                FrameConnection connection = call(server);
                Socket socket = accepted.get()) {
            socket.getOutputStream().write(new byte[] {Frames.MESSAGE, 127, 0, 0, 0});
            connection.await(closed, Long.MAX_VALUE);
            assertThat(closed.get().text()).contains("a frame of more than");
        }
    }

    @Test
    void recognizesAnHttpServer() throws Exception {
        try (ServerSocket server = listen()) {
            var unused = respond(server, "HTTP/1.1 400 Bad Request\r\n\r\n");
            assertThatThrownBy(() -> call(LOOPBACK, server.getLocalPort()))
                    .isInstanceOfSatisfying(
                            FrameConnection.ForeignServerException.class,
                            e -> assertThat(e.speaksHttp).isTrue());
        }
    }

    @Test
    void closesConnectionAndReleasesCallerIfServerIgnoresPing() throws Exception {
        try (ServerSocket server = listen();
                FrameConnection connection = call(server)) {
            var unused = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < FrameConnection.PING_SECONDS + FrameConnection.PING_TIMEOUT_SECONDS; i++) {
                    connection.tick();
                }
            });
            connection.await(closed, TimeUnit.SECONDS.toNanos(FrameConnection.PING_SECONDS));

            assertThat(closed.get().text()).isEqualTo("the server did not reply to a ping within 10 s");
            try (Socket socket = accepted.get()) {
                assertThat(socket.getInputStream().readAllBytes()).endsWith(Frames.PING, 0, 0, 0, 0);
            }
        }
    }

    @Test
    void interruptAndTimeoutLeaveConnectionOpen() throws Exception {
        try (ServerSocket server = listen();
                FrameConnection connection = call(server)) {
            Thread.currentThread().interrupt();
            connection.send(Frames.frame(Frames.MESSAGE, new byte[0]));

            assertThatThrownBy(() -> connection.await(closed, Long.MAX_VALUE)).isInstanceOf(InterruptedException.class);
            assertThatThrownBy(() -> connection.await(closed, 1_000_000)).isInstanceOf(TimeoutException.class);
            assertThat(closed).isNotDone();
        }
    }

    /** A listener with a full backlog drops connection attempts, like a host that is switched off. */
    @Test
    void triesTheNextAddressIfTheFirstDoesNotRespond() throws Exception {
        InetAddress[] addresses = {InetAddress.getByName("127.0.0.2"), InetAddress.getByName(LOOPBACK)};
        try (ServerSocket server = listen();
                ServerSocket full = new ServerSocket(server.getLocalPort(), 1, addresses[0]);
                Socket first = new Socket(addresses[0], full.getLocalPort());
                Socket second = new Socket(addresses[0], full.getLocalPort());
                ClientSocket socket = Dialer.connectToAny(
                        addresses, server.getLocalPort(), System.nanoTime() + TimeUnit.SECONDS.toNanos(2))) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(7);
            try (Socket reached = server.accept()) {
                assertThat(reached.getInputStream().read()).isEqualTo(7);
            }
        }
    }

    @Test
    void tlsHandshakeTimesOut() throws Exception {
        try (ServerSocket server = listen()) {
            assertThatThrownBy(() -> FrameConnection.open(LOOPBACK, server.getLocalPort(), SSLContext.getDefault(), 50))
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void connectsThroughTheJvmsHttpProxy() throws Exception {
        ProxySelector before = ProxySelector.getDefault();
        try (ServerSocket proxy = listen();
                ServerSocket server = listen()) {
            int port = server.getLocalPort();
            ProxySelector.setDefault(new ProxySelector() {
                @Override
                public List<Proxy> select(URI uri) {
                    return uri.toString().equals("https://localhost:" + port)
                            ? List.of(new Proxy(Proxy.Type.HTTP, proxy.getLocalSocketAddress()))
                            : List.of(Proxy.NO_PROXY);
                }

                @Override
                public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
            });
            CompletableFuture<List<String>> lines =
                    respond(proxy, "HTTP/1.1 200 OK\r\nVia: proxy\r\n\r\n" + Frames.PREFACE);
            call("localhost", port).close();
            assertThat(lines.get())
                    .startsWith(
                            "CONNECT localhost:" + port + " HTTP/1.1",
                            "Host: localhost:" + port,
                            "",
                            Frames.PREFACE.strip());

            var unused = respond(proxy, "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
            assertThatThrownBy(() -> call("localhost", port))
                    .hasMessageContaining("rejected the connection: HTTP/1.1 407");
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    /** Responds to one connection, and returns the lines that the client has sent on it. */
    private static CompletableFuture<List<String>> respond(ServerSocket proxy, String response) {
        return CompletableFuture.supplyAsync(() -> {
            try (Socket client = proxy.accept()) {
                client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                return new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1))
                        .lines()
                        .toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
