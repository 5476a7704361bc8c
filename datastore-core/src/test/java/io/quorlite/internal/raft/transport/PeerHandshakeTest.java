package io.quorlite.internal.raft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@RealTime
class PeerHandshakeTest {
    private static final long ONE = 0x11;
    private static final long TWO = 0x22;
    private static final long THREE = 0x33;
    private static final int ECHO = PeerKinds.LEADER_REQUEST;

    private final TransportCluster cluster = new TransportCluster();
    private final LogLines log = new LogLines();

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    private PeerTransport echoing(long memberId) throws Exception {
        PeerTransport transport = cluster.start(memberId);
        transport.handle(ECHO, (from, payload, reply) -> reply.send(payload));
        return transport;
    }

    private static Socket connectTo(PeerTransport transport) throws Exception {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), transport.boundAddress().port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static void hello(Socket socket, int version, long cluster, long from, long to) throws Exception {
        send(socket, new Hello(version, Hello.EXTENDED, cluster, from, to));
    }

    private static void send(Socket socket, Hello hello) throws Exception {
        ByteBuf out = Unpooled.buffer();
        hello.write(out);
        if (hello.status() == Hello.EXTENDED) {
            Hello.writeBlock(out, new byte[0]);
        }
        socket.getOutputStream().write(ByteBufUtil.getBytes(out));
    }

    /** Returns whether the peer closes the connection without sending another byte. */
    private static boolean isClosed(Socket socket) throws Exception {
        try {
            return socket.getInputStream().read() == -1;
        } catch (SocketException e) {
            return true; // a reset
        }
    }

    private static void assertWorks(PeerTransport from, long to) throws Exception {
        TransportCluster.connect(from, to);
        assertThat(from.call(to, ECHO, new byte[] {1}, Duration.ofSeconds(60)).get())
                .containsExactly(1);
    }

    @Test
    void rejectsOtherClusterAndLogsOnceOnBothSides() throws Exception {
        echoing(TWO);
        PeerTransport stranger = cluster.start(ONE, 0xC2, 0, builder -> builder.refusedDelayMillis(10));

        stranger.keepConnected(List.of(TWO));

        Polling.await(
                "refused",
                () -> !log.containing("cannot complete the handshake").isEmpty());
        Thread.sleep(300); // time for about thirty more attempts
        assertThat(stranger.isConnected(TWO)).isFalse();
        assertThat(log.containing(
                        "WARN m0000000000000011 cannot complete the handshake with m0000000000000022", "cluster c1"))
                .hasSize(1);
        assertThat(log.containing("WARN m0000000000000022 closed a connection", "belongs to cluster c1, not c2"))
                .hasSize(1);
    }

    @Test
    void rejectsConnectionAddressedToAnotherMember() throws Exception {
        PeerTransport two = echoing(TWO);
        PeerTransport one = cluster.start(ONE);
        cluster.book.put(THREE, two.boundAddress());

        one.keepConnected(List.of(THREE));

        Polling.await(
                "refused",
                () -> !log.containing("cannot complete the handshake", "this is member m0000000000000022")
                        .isEmpty());
        assertThat(one.isConnected(THREE)).isFalse();
        assertWorks(one, TWO);
    }

    @Test
    void dialerVerifiesRespondingMemberId() throws Exception {
        PeerTransport one = cluster.start(ONE);
        try (ServerSocket impostor = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            cluster.book.put(TWO, new PeerAddress("127.0.0.1", impostor.getLocalPort()));
            boolean connected = one.connect(TWO);
            try (Socket accepted = impostor.accept()) {
                hello(accepted, Hello.VERSION, TransportCluster.CLUSTER, THREE, ONE);

                Polling.await(
                        "noticed",
                        () -> !log.containing("the peer is member m0000000000000033")
                                .isEmpty());
                assertThat(connected).isFalse();
                assertThat(one.isConnected(TWO)).isFalse();
                assertThat(accepted.getInputStream().readNBytes(Hello.BYTES)).hasSize(Hello.BYTES);
                assertThat(isClosed(accepted)).isTrue();
            }
        }
    }

    @Test
    void rejectsMemberOfRelease03InBothDirections() throws Exception {
        PeerTransport two = cluster.start(TWO);
        Hello old = new Hello(Hello.VERSION, Hello.BASIC, TransportCluster.CLUSTER, ONE, TWO);
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            cluster.book.put(ONE, new PeerAddress("127.0.0.1", server.getLocalPort()));
            assertThat(two.connect(ONE)).isFalse();
            try (Socket accepted = server.accept()) {
                send(accepted, old);
                Polling.await(
                        "the reason",
                        () -> !log.containing("an older release runs on").isEmpty());
            }
        }
        try (Socket socket = connectTo(two)) {
            send(socket, old);
            assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).contains("an older release runs on");
        }
    }

    @Test
    void rejectsOtherProtocolVersionWithReason() throws Exception {
        PeerTransport two = echoing(TWO);
        try (Socket socket = connectTo(two)) {
            hello(socket, 7, TransportCluster.CLUSTER, ONE, TWO);

            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(in.readInt()).isEqualTo(Hello.MAGIC);
            assertThat(in.readShort()).isEqualTo((short) Hello.VERSION);
            assertThat(in.readShort()).isEqualTo((short) Hello.REFUSED);
            in.readFully(new byte[24]);
            byte[] reason = new byte[in.readUnsignedShort()];
            in.readFully(reason);
            assertThat(new String(reason, UTF_8)).contains("version 1").contains("not 7");
            assertThat(isClosed(socket)).isTrue();
        }
    }

    @Test
    void garbageClosesOnlyItsConnectionAndLogsOneWarning() throws Exception {
        PeerTransport two = echoing(TWO);
        PeerTransport one = cluster.start(ONE);
        assertWorks(one, TWO);
        byte[][] garbage = {"GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8), new byte[100_000], {'Q', 'L', 'X'}};

        for (byte[] bytes : garbage) {
            try (Socket socket = connectTo(two)) {
                socket.getOutputStream().write(bytes);
                assertThat(isClosed(socket)).isTrue();
            } catch (SocketException e) {
                assertThat(bytes.length).isGreaterThan(1000); // closed while we were still writing
            }
        }

        Polling.await(
                "all told",
                () -> log.containing("does not use the Quorlite peer protocol").size() >= garbage.length);
        assertThat(log.containing("WARN", "does not use the Quorlite peer protocol"))
                .hasSize(garbage.length);
        assertThat(log.containing("ERROR")).isEmpty();
        assertThat(log.containing("lost its connection")).isEmpty();
        assertWorks(one, TWO);
    }

    @Test
    void garbageAfterValidHelloClosesOnlyThatConnection() throws Exception {
        PeerTransport two = echoing(TWO);
        PeerTransport one = cluster.start(ONE);
        assertWorks(one, TWO);
        try (Socket socket = connectTo(two)) {
            hello(socket, Hello.VERSION, TransportCluster.CLUSTER, THREE, TWO);
            socket.getInputStream().skipNBytes(Hello.BYTES + Short.BYTES);
            socket.getOutputStream().write(new byte[] {-1, -1, -1, -1, 0, 0});

            assertThat(isClosed(socket)).isTrue();
        }
        assertWorks(one, TWO);
    }

    @Test
    void closesConnectionThatSendsNoHello() throws Exception {
        PeerTransport two = cluster.start(TWO, builder -> builder.handshakeTimeoutMillis(100));
        try (Socket socket = connectTo(two)) {
            assertThat(isClosed(socket)).isTrue();
        }
        assertThat(log.containing("the peer sent no handshake message")).hasSize(1);
    }

    @Test
    void memberConnectsWhileIdleConnectionsFillTheHandshakeSlots() throws Exception {
        PeerTransport two = cluster.start(TWO, builder -> builder.handshakeTimeoutMillis(600_000));
        two.handle(ECHO, (from, payload, reply) -> reply.send(payload));
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                idle.add(connectTo(two));
            }

            assertWorks(cluster.start(ONE), TWO);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void portProbeIsNotLogged() throws Exception {
        PeerTransport two = echoing(TWO);
        connectTo(two).close();

        assertWorks(cluster.start(ONE), TWO);
        assertThat(log.containing("closed a connection")).isEmpty();
    }

    @Test
    void logsUnreachableMemberOnce() throws Exception {
        PeerTransport two = cluster.start(TWO);
        two.close();
        PeerTransport one = cluster.start(ONE, builder -> builder.reconnectDelayMillis(1, 5));

        one.keepConnected(List.of(TWO));

        Polling.await(
                "told",
                () -> !log.containing("cannot connect to m0000000000000022").isEmpty());
        Thread.sleep(200); // time for dozens more attempts
        assertThat(log.containing("cannot connect")).hasSize(1);
    }

    @Test
    void limitsQueuedBytesForPeerThatDoesNotRead() throws Exception {
        PeerTransport one = cluster.start(ONE, builder -> builder.outboundBytesMax(1 << 20));
        try (ServerSocket lazy = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            cluster.book.put(TWO, new PeerAddress("127.0.0.1", lazy.getLocalPort()));
            boolean connectedAtOnce = one.connect(TWO);
            try (Socket accepted = lazy.accept()) {
                hello(accepted, Hello.VERSION, TransportCluster.CLUSTER, TWO, ONE);
                Polling.await("connected", () -> one.isConnected(TWO));

                List<CompletableFuture<byte[]>> calls = new ArrayList<>();
                CompletableFuture<byte[]> last = new CompletableFuture<>();
                for (int i = 0; i < 2_000 && !last.isCompletedExceptionally(); i++) {
                    last = one.call(TWO, ECHO, new byte[64 << 10], Duration.ofSeconds(60));
                    calls.add(last);
                }

                assertThat(connectedAtOnce).isFalse();
                assertThat(last).isCompletedExceptionally();
                PeerUnavailableException failure = TransportCluster.failureOf(last);
                assertThat(failure.reason()).isEqualTo(PeerUnavailableException.Reason.OVERLOADED);
                assertThat(failure.kind()).isEqualTo(PeerUnavailableException.Kind.UNSENT);
                assertThat(calls.size()).isGreaterThan(10);
            }
        }
    }

    @Test
    @Full
    void slowReaderKeepsItsConnection() throws Exception {
        PeerTransport one = cluster.start(ONE, builder -> builder.silenceTimeoutMillis(800));
        try (ServerSocket slow = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            slow.setReceiveBufferSize(64 << 10);
            cluster.book.put(TWO, new PeerAddress("127.0.0.1", slow.getLocalPort()));
            boolean connectedAtOnce = one.connect(TWO);
            try (Socket accepted = slow.accept()) {
                hello(accepted, Hello.VERSION, TransportCluster.CLUSTER, TWO, ONE);
                Polling.await("connected", () -> one.isConnected(TWO));
                int frame = 12 << 20;
                one.send(TWO, PeerKinds.BARRIER, new byte[frame]); // urgent, so the send window does not pace it

                DataInputStream in = new DataInputStream(accepted.getInputStream());
                in.readFully(new byte[Hello.BYTES]);
                byte[] part = new byte[256 << 10];
                for (int read = 0; read < frame; read += part.length) {
                    in.readFully(part); // in total more than twice the silence timeout
                    Thread.sleep(40);
                }

                assertThat(connectedAtOnce).isFalse();
                assertThat(log.containing("lost its connection")).isEmpty();
            }
        }
    }
}
