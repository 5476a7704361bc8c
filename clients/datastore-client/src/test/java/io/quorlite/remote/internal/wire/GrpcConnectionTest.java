package io.quorlite.remote.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.jdbc.session.internal.grpc.SessionFrame;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
@Timeout(120)
@JdkSensitive
class GrpcConnectionTest implements ResponseListener {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 60_000;

    private final CompletableFuture<GrpcStatus> closed = new CompletableFuture<>();
    private CompletableFuture<byte[]> response = new CompletableFuture<>();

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

    private GrpcConnection call(String host, int port) throws Exception {
        GrpcConnection connection = GrpcConnection.open(host, port, null, TIMEOUT_MILLIS);
        connection.start(SessionStream.METHOD, Map.of(), this);
        return connection;
    }

    /** The small window needs many window updates. The large one lets the socket's buffer fill. */
    @ParameterizedTest
    @ValueSource(ints = {20_000, 16 << 20})
    void exchangesMoreThanBothWindowsWithGrpcServer(int windowBytes) throws Exception {
        ServerServiceDefinition echo = ServerServiceDefinition.builder(SessionStream.SERVICE)
                .addMethod(SessionFrame.CONVERSE, (call, headers) -> {
                    call.sendHeaders(new Metadata());
                    call.request(Integer.MAX_VALUE);
                    return new ServerCall.Listener<SessionFrame>() {
                        @Override
                        public void onMessage(SessionFrame request) {
                            call.sendMessage(request);
                        }
                    };
                })
                .build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
                .flowControlWindow(windowBytes)
                .addService(echo)
                .build()
                .start();
        byte[] message = new byte[3 << 20];
        new Random(1).nextBytes(message);
        try (GrpcConnection connection = call("localhost", server.getPort())) {
            for (int i = 0; i < 2; i++) {
                response = new CompletableFuture<>();
                ByteBuffer request = ByteBuffer.allocate(GrpcConnection.PREFIX_BYTES + message.length);
                connection.send(GrpcConnection.putPrefix(request, message.length)
                        .put(message)
                        .flip());
                connection.await(response, Long.MAX_VALUE);
                assertThat(ByteBuffer.wrap(response.get())).isEqualTo(ByteBuffer.wrap(message));
            }
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void closesConnectionAndReleasesCallerIfServerIgnoresPing() throws Exception {
        try (ServerSocket server = listen();
                GrpcConnection connection = call(LOOPBACK, server.getLocalPort())) {
            var unused = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < GrpcConnection.PING_SECONDS + GrpcConnection.PING_TIMEOUT_SECONDS; i++) {
                    connection.tick();
                }
            });
            connection.await(closed, TimeUnit.SECONDS.toNanos(GrpcConnection.PING_SECONDS));

            assertThat(closed.get().text()).isEqualTo("the server did not reply to a ping within 10 s");
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().readAllBytes())
                        .endsWith(0, 0, 8, 6, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
            }
        }
    }

    @Test
    void interruptAndTimeoutLeaveConnectionOpen() throws Exception {
        try (ServerSocket server = listen();
                GrpcConnection connection = call(LOOPBACK, server.getLocalPort())) {
            Thread.currentThread().interrupt();
            connection.send(ByteBuffer.allocate(GrpcConnection.PREFIX_BYTES));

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
            socket.write(ByteBuffer.wrap(new byte[] {7}));
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).isEqualTo(7);
            }
        }
    }

    @Test
    void requestsAnAcknowledgementWhileHeadersAreLate() throws Exception {
        try (ServerSocket server = listen()) {
            try (GrpcConnection connection = call(LOOPBACK, server.getLocalPort())) {
                assertThatThrownBy(() -> connection.awaitHeaders(closed, TimeUnit.MILLISECONDS.toNanos(500)))
                        .isInstanceOf(TimeoutException.class);
            }
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().readAllBytes())
                        .as("empty settings")
                        .endsWith(0, 0, 0, 4, 0, 0, 0, 0, 0);
            }
        }
    }

    @Test
    void tlsHandshakeTimesOut() throws Exception {
        try (ServerSocket server = listen()) {
            assertThatThrownBy(() -> GrpcConnection.open(LOOPBACK, server.getLocalPort(), SSLContext.getDefault(), 50))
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
            CompletableFuture<List<String>> lines = respond(proxy, "HTTP/1.1 200 OK\r\nVia: proxy\r\n\r\n");
            call("localhost", port).close();
            assertThat(lines.get())
                    .startsWith(
                            "CONNECT localhost:" + port + " HTTP/1.1", "Host: localhost:" + port, "", "PRI * HTTP/2.0");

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
