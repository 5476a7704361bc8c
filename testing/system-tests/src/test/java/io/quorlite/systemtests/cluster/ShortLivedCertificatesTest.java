package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.OpenWatch;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.math.BigInteger;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

/**
 * Automatic renewal of short-lived certificates under watches and writes. Each certificate is renewed after two thirds
 * of its lifetime. {@code QUORLITE_TEST_CERTIFICATE_LIFE} overrides {@link #LIFE}, in seconds.
 */
@Full
@RealTime
class ShortLivedCertificatesTest {
    private static final Duration LIFE = Duration.ofSeconds(20);
    private static final int ROTATIONS = Effort.isFull() ? 3 : 2;

    @Test
    void renewsRepeatedlyWithoutDisturbingWatchesOrWrites() throws Exception {
        Duration life = life();
        try (AgentCluster cluster = AgentCluster.create()) {
            List<AgentNode> nodes = cluster.nodes(1, 2, 3);
            for (AgentNode node : nodes) {
                node.environment("NODE_AGENT_TLS_CERTIFICATE_LIFETIME", life.toSeconds() + "s");
                // Avoid spurious elections on a busy machine.
                node.environment("NODE_AGENT_ELECTION_TIMEOUT", "3s");
            }
            nodes.get(0).init();
            nodes.get(1).joinBy(nodes.get(0));
            nodes.get(2).joinBy(nodes.get(0));
            List<OpenWatch> watches = new ArrayList<>();
            try (SteadyWrites writes = SteadyWrites.beginInBackground(nodes)) {
                for (AgentNode node : nodes) {
                    watches.add(new OpenWatch(node));
                }
                awaitRotations(nodes, watches, life);

                writes.awaitMore(50);
                Map<String, Long> written = Map.copyOf(writes.acknowledged());
                for (OpenWatch watch : watches) {
                    watch.awaitAll(written);
                }
                assertThat(writes.failed()).isEmpty();
                assertThat(writes.retried()).as("what clients had to ask again").isEmpty();
                newConnectionsAreShownTheNewest(nodes);
            } finally {
                watches.forEach(OpenWatch::close);
            }
        }
    }

    private static Duration life() {
        String given = System.getenv("QUORLITE_TEST_CERTIFICATE_LIFE");
        return given == null ? LIFE : Duration.ofSeconds(Long.parseLong(given));
    }

    /** Waits for the renewals, by counting the distinct certificates that each node presents to new connections. */
    private static void awaitRotations(List<AgentNode> nodes, List<OpenWatch> watches, Duration life) throws Exception {
        Map<String, Set<BigInteger>> serials = new HashMap<>();
        Waiting.until(ROTATIONS + " rotations of each node", life.multipliedBy(ROTATIONS + 1), () -> {
            for (OpenWatch watch : watches) {
                if (watch.ended() != null) {
                    throw new AssertionError(watch.ended());
                }
            }
            for (AgentNode node : nodes) {
                X509Certificate shown = shown(node, PortProbe.Port.PEER);
                shown.checkValidity();
                serials.computeIfAbsent(node.name(), name -> new HashSet<>()).add(shown.getSerialNumber());
            }
            Thread.sleep(200); // each poll costs three TLS handshakes
            return serials.values().stream().allMatch(seen -> seen.size() > ROTATIONS);
        });
    }

    private static void newConnectionsAreShownTheNewest(List<AgentNode> nodes) throws Exception {
        for (AgentNode node : nodes) {
            Waiting.until("the newest certificate at all ports", Duration.ofSeconds(10), () -> {
                Set<BigInteger> serials = new HashSet<>();
                for (PortProbe.Port port : PortProbe.Port.values()) {
                    serials.add(shown(node, port).getSerialNumber());
                }
                serials.add(Pem.certificates(Files.readString(node.pki("node.crt")))
                        .get(0)
                        .getSerialNumber());
                return serials.size() == 1;
            });
            X509Certificate newest =
                    Pem.certificates(Files.readString(node.pki("node.crt"))).get(0);
            assertThat(LeafIdentity.of(newest).orElseThrow().name()).isEqualTo(node.name());
        }
    }

    private static X509Certificate shown(AgentNode node, PortProbe.Port port) throws Exception {
        SSLContext nobody = PortProbe.context(null);
        try (SSLSocket socket = (SSLSocket) nobody.getSocketFactory().createSocket(node.address(), port.number)) {
            socket.setSoTimeout(10_000);
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }
}
