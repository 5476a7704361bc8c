package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.common.internal.Pem;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.faults.cluster.WallClock;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.ExternalCa;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Outcome;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Nodes whose certificates expire while they are stopped, simulated by advancing all clocks. The steps build on each
 * other: one node of three, all three, a node that was removed meanwhile, and clocks that are set back to the real
 * time.
 */
@Full
@RealTime
class ExpiredCertificatesTest {
    private static final Duration LIFETIME = Duration.ofDays(90);
    private static final Duration LONGER = Duration.ofDays(100);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String TIMEOUT = "110s"; // generous: startup time is tested elsewhere

    private final List<WallClock> clocks = new ArrayList<>();
    private ExternalCa ca;
    private AgentCluster cluster;
    private Duration passed = Duration.ZERO;
    private Map<String, Long> written = Map.of();

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Commands.has("cc"), "no C compiler to make a wall clock with: install Debian's package gcc");
        ca = ExternalCa.createIntermediate();
        cluster = AgentCluster.create();
        Path library = WallClock.compile(cluster.folder());
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            WallClock clock = new WallClock(library, cluster.folder().resolve(node.name() + ".clock"));
            clock.environment().forEach(node::environment);
            node.environment("NODE_AGENT_TLS_CERTIFICATE_LIFETIME", LIFETIME.toDays() + "d");
            clocks.add(clock);
        }
        Path certificate = Files.writeString(cluster.folder().resolve("company.crt"), ca.certificatePem());
        Path key = Files.writeString(cluster.folder().resolve("company.key"), ca.keyPem());
        cluster.node(1).init("--ca-cert", certificate.toString(), "--ca-key", key.toString());
        cluster.node(2).joinBy(cluster.node(1));
        cluster.node(3).joinBy(cluster.node(1));
        try (SteadyWrites writes = SteadyWrites.begin("before", cluster.nodes(1, 2, 3))) {
            writes.awaitMore(20);
            written = Map.copyOf(writes.acknowledged());
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** The steps are one test, because a rerun of a single step would lack the state that the earlier steps leave. */
    @Test
    void membersRenewCertificatesThatAreNotValidAtStart() throws Exception {
        restartOneExpiredNode();
        restartExpiredCluster();
        checkRemovedNodeIsRejected();
        restartAfterClocksAreSetBack();
    }

    private void restartOneExpiredNode() throws Exception {
        AgentNode away = cluster.node(3);
        away.ok("stop");
        letTimePass(LONGER);
        renewed(cluster.nodes(1, 2));

        away.ok("start", "--timeout", TIMEOUT);

        hasAGoodCertificate(away);
        assertThat(Files.readString(away.directory().resolve("node.log")))
                .contains("this node's certificate expired at");
    }

    private void restartExpiredCluster() throws Exception {
        Credentials replaced = credentials(cluster.node(3));
        renewed(cluster.nodes(3));
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            node.kill();
        }
        letTimePass(LONGER);

        cluster.node(1).ok("start", "--wait", "none", "--timeout", TIMEOUT);
        assertThat(cluster.node(1).run("status").all()).contains("the certificate of n1 has expired");
        checkOnlyMembersAreAdmitted(replaced);

        cluster.node(2).ok("start", "--timeout", TIMEOUT);
        cluster.node(3).ok("start", "--timeout", TIMEOUT);
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            hasAGoodCertificate(node);
        }
    }

    /**
     * Checks that a node without a leader accepts only current members' expired certificates, and only on the peer
     * port.
     */
    private void checkOnlyMembersAreAdmitted(Credentials replaced) throws Exception {
        LeafIdentity n3 = identity(cluster.node(3));
        PortProbe probe = new PortProbe(cluster.node(1).address(), identity(cluster.node(1)));
        Credentials newest = credentials(cluster.node(3));
        Instant old = now().minus(Duration.ofDays(2));

        assertThat(probe.connect(Port.PEER, newest, n3)).matches(Outcome::letIn);
        refused(probe.connect(Port.ADMIN, newest, n3));
        refused(probe.connect(Port.ETCD, newest, n3));
        refused(probe.connect(Port.PEER, replaced, n3));
        LeafIdentity unknown = LeafIdentity.node(n3.clusterId(), 4242, "n9");
        refused(probe.connect(Port.PEER, ca.issue(unknown, old), unknown));
        LeafIdentity elsewhere = LeafIdentity.node(77, n3.memberId(), "n3");
        refused(probe.connect(Port.PEER, ca.issue(elsewhere, old), n3));
        refused(probe.connect(Port.PEER, ExternalCa.createIntermediate().issue(n3, old), n3));
        LeafIdentity client = LeafIdentity.client(n3.clusterId(), "n3");
        refused(probe.connect(Port.PEER, ca.issue(client, old), n3));
    }

    private void checkRemovedNodeIsRejected() throws Exception {
        AgentNode out = cluster.node(3);
        LeafIdentity its = identity(out);
        out.kill();
        letTimePass(LONGER);
        renewed(cluster.nodes(1, 2));
        Credentials newest = credentials(out);
        PortProbe probe = new PortProbe(cluster.node(1).address(), identity(cluster.node(1)));
        assertThat(probe.connect(Port.PEER, newest, its)).matches(Outcome::letIn);

        cluster.node(1).ok("remove-node", "n3", "--yes");

        Waiting.until(
                "n1 to know of the removal",
                LIMIT,
                () -> !probe.connect(Port.PEER, newest, its).letIn());
        out.run("start", "--timeout", TIMEOUT);
        Waiting.until(
                "the removed node to be told, and to stop",
                LIMIT,
                () -> out.log().contains("was removed from its cluster")
                        && out.process().isEmpty());
        assertThat(cluster.node(1).members()).containsExactly("n1", "n2");
    }

    /** Resets the clocks, so that the certificates become valid only in most of a year. */
    private void restartAfterClocksAreSetBack() throws Exception {
        for (AgentNode node : cluster.nodes(1, 2)) {
            node.kill();
        }
        letTimePass(passed.negated());

        cluster.node(1).ok("start", "--wait", "none", "--timeout", TIMEOUT);
        cluster.node(2).ok("start", "--timeout", TIMEOUT);

        for (AgentNode node : cluster.nodes(1, 2)) {
            hasAGoodCertificate(node);
            node.forgetChannel();
            node.awaitHas(written);
        }
    }

    private void letTimePass(Duration time) {
        passed = passed.plus(time);
        clocks.forEach(clock -> clock.set(passed, 1));
    }

    /** Renews the certificates, as the nodes would have done automatically if time had passed normally. */
    private static void renewed(List<AgentNode> nodes) throws Exception {
        for (AgentNode node : nodes) {
            node.ok("certs", "renew");
        }
    }

    private Instant now() {
        return Instant.now().plus(passed);
    }

    private static void refused(Outcome outcome) {
        assertThat(outcome.letIn()).as(outcome.answer()).isFalse();
    }

    /** Waits until the node certificate is valid, and then the client certificate, which is renewed after it. */
    private void hasAGoodCertificate(AgentNode node) throws Exception {
        for (String each : List.of("node.crt", "client.crt")) {
            Waiting.until(node.name() + "'s new " + each, LIMIT, () -> {
                Pem.certificates(Files.readString(node.pki(each))).get(0).checkValidity(Date.from(now()));
                return true;
            });
        }
    }

    private static X509Certificate shown(AgentNode node) throws Exception {
        return credentials(node).certificate();
    }

    private static LeafIdentity identity(AgentNode node) throws Exception {
        return LeafIdentity.of(shown(node)).orElseThrow();
    }

    private static Credentials credentials(AgentNode node) throws Exception {
        List<X509Certificate> chain = Pem.certificates(Files.readString(node.pki("node.crt")));
        return new Credentials(Pem.privateKey(Files.readString(node.pki("node.key"))), chain);
    }
}
