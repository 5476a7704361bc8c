package io.quorlite.systemtests.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keeps every kind of connection busy for six minutes, through a revocation and both kinds of CA rotation. */
@Full
@Timeout(900)
class LongConnectionsIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String PEER_CLOSED = "is closing its connection to";

    @Test
    void connectionsEndOnlyIfTheirCertificateLosesItsTrust() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = start(cluster);
            String token = node.ok("sql", "token", "create", "app", "-o", "quiet")
                    .out()
                    .strip();
            try (BusyConnections anonymous = BusyConnections.withToken(node, token);
                    BusyConnections first = connect(cluster, 1, "first");
                    BusyConnections revoked = connect(cluster, 2, "revoked");
                    Socket silent = abandoned(node, 2379, "");
                    Socket halfPreface =
                            PortProbe.context(admin(node)).getSocketFactory().createSocket(node.address(), 2379);
                    Socket idle = abandoned(node, BusyConnections.METRICS_PORT, "GET /version HTTP/1.1\r\n\r\n")) {
                long begunNanos = System.nanoTime();
                halfPreface.getOutputStream().write("PRI * HTTP/2.0".getBytes(UTF_8));

                keepBusy(begunNanos, 130, anonymous, first, revoked);
                assertClosed(silent);
                assertClosed(halfPreface);
                node.ok("certs", "revoke", "revoked", "--yes");
                revoked.awaitClosed();

                rotate(cluster, "5s");

                try (BusyConnections second = connect(cluster, 3, "second")) {
                    keepBusy(begunNanos, 310, anonymous, first, second);
                    assertClosed(idle);
                    assertThat(peerLogs(cluster)).doesNotContain(PEER_CLOSED);

                    rotateAfterCompromise(cluster);
                    first.awaitClosed();
                    second.awaitClosed();
                }
                // The peers now use certificates of the CA that the next rotation drops, and not of an earlier CA.
                node.awaitStatus(AgentNode.OK);
                rotateAfterCompromise(cluster);
                node.awaitStatus(AgentNode.OK);
                try (BusyConnections third = connect(cluster, 2, "third")) {
                    keepBusy(begunNanos, 360, third);
                    anonymous.assertOpen(); // a request may have failed while the peers reconnected
                }
            }
        }
    }

    private static AgentNode start(AgentCluster cluster) throws Exception {
        for (AgentNode each : cluster.nodes(1, 2, 3)) {
            each.environment("NODE_AGENT_ELECTION_TIMEOUT", "3s"); // avoid spurious elections on a busy machine
            // The standard profile serves TLS with BoringSSL, and the small profile with the JDK.
            each.environment("NODE_AGENT_PROFILE", each.name().equals("n1") ? "standard" : "small");
        }
        AgentNode node = cluster.node(1);
        node.init(
                "--listen-sql",
                node.address() + ":" + BusyConnections.SQL_PORT,
                "--listen-metrics",
                node.address() + ":" + BusyConnections.METRICS_PORT);
        cluster.node(2).joinBy(node);
        cluster.node(3).joinBy(node);
        node.ok("sql", "--create", "app", "-c", "CREATE TABLE t(a)");
        return node;
    }

    private static Credentials admin(AgentNode node) throws Exception {
        return BusyConnections.admin(node.directory().resolve("pki"));
    }

    private static BusyConnections connect(AgentCluster cluster, int number, String name) throws Exception {
        Path pki = cluster.folder().resolve(name);
        cluster.node(number).ok("certs", "issue", name, "--role", "admin", "--dir", pki.toString());
        return BusyConnections.withCertificate(cluster.node(number), pki);
    }

    private static void keepBusy(long begunNanos, long untilSeconds, BusyConnections... groups)
            throws InterruptedException {
        do {
            for (BusyConnections group : groups) {
                group.assertUndisturbed();
            }
        } while (System.nanoTime() - begunNanos < TimeUnit.SECONDS.toNanos(untilSeconds));
    }

    private static void rotate(AgentCluster cluster, String keepOld) throws Exception {
        String old = Files.readString(cluster.node(1).pki("ca.crt"));
        cluster.node(1).ok("certs", "rotate-ca", "--keep-old", keepOld, "--yes");
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            Waiting.until(
                    node.name() + " to drop the old CA",
                    LIMIT,
                    () -> !Files.readString(node.pki("ca.crt")).contains(old));
        }
    }

    private static void rotateAfterCompromise(AgentCluster cluster) throws Exception {
        Set<String> before = peerSockets(cluster);
        assertThat(before).isNotEmpty();
        rotate(cluster, "0s");
        Waiting.until(
                "the end of all earlier peer connections",
                LIMIT,
                () -> Collections.disjoint(before, peerSockets(cluster)));
    }

    private static String peerLogs(AgentCluster cluster) throws IOException {
        StringBuilder logs = new StringBuilder();
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            logs.append(Files.readString(node.directory().resolve("node.log")));
        }
        return logs.toString();
    }

    /** Returns the inodes of the established sockets on the nodes' peer ports. */
    private static Set<String> peerSockets(AgentCluster cluster) throws IOException {
        Set<String> inodes = new HashSet<>();
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            int address = ByteBuffer.wrap(InetAddress.getByName(node.address()).getAddress())
                    .order(ByteOrder.nativeOrder())
                    .getInt();
            String local = String.format(Locale.ROOT, "%08X:%04X", address, 2380);
            for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
                for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                    String[] fields = line.strip().split(" +", -1);
                    if (fields[1].endsWith(local) && fields[3].equals("01")) {
                        inodes.add(fields[9]);
                    }
                }
            }
        }
        return inodes;
    }

    private static Socket abandoned(AgentNode node, int port, String sent) throws IOException {
        Socket socket = new Socket(node.address(), port);
        socket.getOutputStream().write(sent.getBytes(UTF_8));
        return socket;
    }

    private static void assertClosed(Socket socket) throws IOException {
        socket.setSoTimeout(5_000);
        assertThatCode(socket.getInputStream()::readAllBytes).doesNotThrowAnyException();
    }
}
