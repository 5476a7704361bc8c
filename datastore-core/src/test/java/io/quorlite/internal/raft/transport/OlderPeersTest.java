package io.quorlite.internal.raft.transport;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code EarlierReleasesIT} repeats the check with the binaries of earlier releases. */
@Timeout(30)
class OlderPeersTest {
    private static final long CLUSTER = 7;
    private static final PeerAddress ANY_PORT = new PeerAddress("127.0.0.1", 0);

    private static void probe(int port) throws IOException {
        OlderPeers.requireNone(
                PeerTransportConfig.builder(CLUSTER, 1, ANY_PORT).build(),
                List.of(new Member(2, "n2", new PeerAddress("127.0.0.1", port), false)));
    }

    /** Probes a peer that responds as every release before 0.7 does. */
    private static void probeOlderPeer(long clusterId) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<byte[]> peer = new FutureTask<>(() -> {
                try (Socket socket = server.accept()) {
                    byte[] request = socket.getInputStream().readNBytes(Hello.BYTES);
                    socket.getOutputStream()
                            .write(ByteBuffer.allocate(Hello.BYTES)
                                    .putInt(Hello.MAGIC)
                                    .putShort((short) Hello.VERSION)
                                    .putShort((short) Hello.REFUSED)
                                    .putLong(clusterId)
                                    .putLong(2)
                                    .array());
                    return request;
                }
            });
            new Thread(peer, "older-peer").start();
            try {
                probe(server.getLocalPort());
            } finally {
                peer.get();
            }
        }
    }

    @Test
    void namesARunningPeerOfAnOlderRelease() {
        assertThatThrownBy(() -> probeOlderPeer(CLUSTER))
                .isInstanceOf(VersionSkewException.class)
                .hasMessageContaining("an older release runs on n2");
    }

    @Test
    void ignoresAnotherClustersMember() {
        assertThatCode(() -> probeOlderPeer(CLUSTER + 1)).doesNotThrowAnyException();
    }

    @Test
    void acceptsAPeerOfThisReleaseWhetherItRunsOrNot() throws Exception {
        int port;
        try (PeerTransport peer = new PeerTransport(
                PeerTransportConfig.builder(CLUSTER, 2, ANY_PORT).build(), new AddressBook(), Admission.ALL)) {
            peer.start();
            port = peer.boundAddress().port();
            assertThatCode(() -> probe(port)).doesNotThrowAnyException();
        }
        assertThatCode(() -> probe(port)).doesNotThrowAnyException();
    }
}
