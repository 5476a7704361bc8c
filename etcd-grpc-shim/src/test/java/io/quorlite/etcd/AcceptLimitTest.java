package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.ReachedLimits;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connection limit: beyond it, new connections wait until others close. */
@Timeout(60)
@RealTime
@Full
class AcceptLimitTest {
    private static final int CONNECTIONS_MAX = 20;
    private static final int ANSWER_MILLIS_MAX = 20_000;

    @Test
    void connectionsBeyondTheLimitWaitUntilOthersEnd(@TempDir Path directory) throws Exception {
        List<Socket> idle = new ArrayList<>();
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory));
                RunningServer server = RunningServer.start(
                        store,
                        EtcdServerConfig.builder()
                                .listen("127.0.0.1", 0)
                                .clients(new ClientLimits(CONNECTIONS_MAX, 100, 1 << 20, 1 << 20))
                                .build())) {
            for (int i = 0; i < 2 * CONNECTIONS_MAX; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
            }
            assertThat(version(idle.get(0), ANSWER_MILLIS_MAX)).startsWith("HTTP/1.1 200");
            // Connections are accepted in arrival order. The last one has completed its TCP handshake but waits in the
            // backlog.
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (server.connections() < CONNECTIONS_MAX && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            Socket late = idle.get(2 * CONNECTIONS_MAX - 1);
            late.getOutputStream().write(request());
            assertThat(version(idle.get(1), ANSWER_MILLIS_MAX)).startsWith("HTTP/1.1 200");
            assertThat(server.connections()).isEqualTo(CONNECTIONS_MAX);
            assertThat(late.getInputStream().available()).isZero();

            for (Socket socket : idle.subList(0, CONNECTIONS_MAX)) {
                socket.close();
            }
            assertThat(answer(late, ANSWER_MILLIS_MAX)).startsWith("HTTP/1.1 200");
            assertThat(server.connections()).isLessThanOrEqualTo(CONNECTIONS_MAX);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** A Kubernetes API server on the same host opens one connection per resource type. */
    @Test
    void unixSocketServesAsManyConnectionsAsTcp(@TempDir Path directory) throws Exception {
        Path socket = directory.resolve("etcd.sock");
        List<SocketChannel> clients = new ArrayList<>();
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory.resolve("data")));
                RunningServer unused = RunningServer.start(
                        store,
                        EtcdServerConfig.builder()
                                .listen("127.0.0.1", 0)
                                .listen(UnixDomainSocketAddress.of(socket))
                                .clients(new ClientLimits(2 * CONNECTIONS_MAX, 100, 1 << 20, 1 << 20))
                                .build())) {
            for (int i = 0; i < CONNECTIONS_MAX; i++) {
                SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                clients.add(client);
                client.write(ByteBuffer.wrap(request()));
                ByteBuffer answer = ByteBuffer.allocate(15);
                while (answer.hasRemaining() && client.read(answer) >= 0) {}
                assertThat(new String(answer.array(), StandardCharsets.US_ASCII))
                        .startsWith("HTTP/1.1 200");
            }
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
    }

    @Test
    void tcpUsesAllConnectionsButTheReserveOfTheUnixSocket(@TempDir Path directory) throws Exception {
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(directory.resolve("etcd.sock"));
        List<Socket> clients = new ArrayList<>();
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(directory.resolve("data")));
                RunningServer server = RunningServer.start(
                        store,
                        EtcdServerConfig.builder()
                                .listen("127.0.0.1", 0)
                                .listen(socket)
                                .clients(new ClientLimits(540, 100, 1 << 20, 1 << 20))
                                .build())) {
            for (int i = 0; i < 540 - 256; i++) {
                assertThat(server.reachedLimits().recent()).isEmpty();
                clients.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
                assertThat(version(clients.get(i), ANSWER_MILLIS_MAX)).startsWith("HTTP/1.1 200");
            }

            assertThat(server.reachedLimits().recent()).containsExactly(ReachedLimits.Limit.CONNECTIONS);
            try (SocketChannel local = SocketChannel.open(socket)) {
                local.write(ByteBuffer.wrap(request()));
                assertThat(local.read(ByteBuffer.allocate(1))).isOne();
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static byte[] request() {
        return "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    }

    private static String version(Socket socket, int millisMax) throws IOException {
        socket.getOutputStream().write(request());
        return answer(socket, millisMax);
    }

    private static String answer(Socket socket, int millisMax) throws IOException {
        socket.setSoTimeout(millisMax);
        InputStream in = socket.getInputStream();
        byte[] bytes = new byte[15];
        try {
            return new String(bytes, 0, in.readNBytes(bytes, 0, bytes.length), StandardCharsets.US_ASCII);
        } catch (SocketTimeoutException e) {
            return "no answer";
        }
    }
}
