package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.common.internal.Pem;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.ExternalCa;
import io.quorlite.systemtests.fixture.OpenWatch;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Outcome;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.systemtests.fixture.Secrets;
import io.quorlite.systemtests.fixture.SteadyWrites;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The certificate lifecycle through the CLI, on three nodes with a user-provided CA, under continuous writes and
 * watches. The tests build on each other.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Full
@RealTime
class SecuredClusterTest {
    private static final List<Port> PORTS = List.of(Port.values());
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static AgentCluster cluster;
    private static ExternalCa ca;
    private static LeafIdentity first;
    private static PortProbe probe;
    private static SteadyWrites writes;
    private static final List<OpenWatch> watches = new ArrayList<>();
    private static final List<String> tokens = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        ca = ExternalCa.createIntermediate();
        cluster = AgentCluster.create();
        Path certificate = Files.writeString(cluster.folder().resolve("company.crt"), ca.certificatePem());
        Path key = Files.writeString(cluster.folder().resolve("company.key"), ca.keyPem());
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            node.environment("NODE_AGENT_LOG_LEVEL", "debug"); // even debug logs must contain no secrets
            node.environment("NODE_AGENT_ELECTION_TIMEOUT", "3s"); // avoid spurious elections on a busy machine
        }
        cluster.node(1).init("--ca-cert", certificate.toString(), "--ca-key", key.toString());
        for (AgentNode node : cluster.nodes(2, 3)) {
            String token = cluster.node(1).token();
            tokens.add(token);
            node.ok(node.joining(token));
        }
        first = LeafIdentity.of(shown(cluster.node(1))).orElseThrow();
        probe = new PortProbe(cluster.node(1).address(), first);
        writes = SteadyWrites.beginInBackground(cluster.nodes(1, 2, 3));
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            watches.add(new OpenWatch(node));
        }
        writes.awaitMore(50);
    }

    @AfterAll
    static void stop() throws Exception {
        watches.forEach(OpenWatch::close);
        watches.clear(); // a rerun starts another cluster in this JVM
        tokens.clear();
        if (writes != null) {
            writes.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    // ---- a user-provided CA

    @Test
    @Order(1)
    void providedIntermediateCaSignsAllNodesAndIsTheOnlyTrustedCa() throws Exception {
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            assertThat(Pem.certificates(Files.readString(node.pki("ca.crt")))).containsExactly(ca.certificate());
            shown(node).verify(ca.certificate().getPublicKey());
            assertThat(node.pki("given-ca.key")).doesNotExist();
        }
        // Another intermediate CA with the same subject name, below a different root.
        ExternalCa cousin = ExternalCa.createIntermediate();
        assertThat(probe.connect(Port.ETCD, cousin.issue(client()), client()).letIn())
                .isFalse();
        assertThat(certs().getAsJsonArray("authorities"))
                .singleElement()
                .extracting(SecuredClusterTest::pin)
                .isEqualTo(SpkiPin.of(ca.certificate()).toString());
    }

    // ---- the ports

    @Test
    @Order(2)
    void admitsValidCertificates() throws Exception {
        for (Port port : PORTS) {
            assertThat(probe.connect(port, ca.issue(member()), member()))
                    .as("a member at " + port)
                    .matches(Outcome::letIn);
        }
        assertThat(probe.connect(Port.ETCD, ca.issue(client()), client())).matches(Outcome::letIn);
        assertThat(probe.connect(Port.ADMIN, ca.issue(admin()), admin())).matches(Outcome::letIn);
    }

    @Test
    @Order(3)
    void rejectsInvalidCredentialsOnEveryPort() throws Exception {
        Instant now = Instant.now();
        Map<String, Credentials> strangers = new TreeMap<>();
        strangers.put("of another CA", ExternalCa.createIntermediate().issue(member()));
        strangers.put("expired", ca.issue(member(), now.minus(Duration.ofDays(2))));
        strangers.put("not valid yet", ca.issue(member(), now.plus(Duration.ofHours(2))));
        strangers.put("of another cluster", ca.issue(LeafIdentity.node(77, member().memberId(), "n9")));
        for (Port port : PORTS) {
            assertRefused(port, "without a certificate", probe.connect(port, (Credentials) null, member()));
            strangers.forEach((who, shown) -> assertRefused(port, who, probe.connect(port, shown, member())));
            assertRefused(port, "in plain text", probe.connectPlaintext(port, member()));
        }
        assertRefused(Port.PEER, "a client", probe.connect(Port.PEER, ca.issue(client()), member()));
        assertRefused(Port.PEER, "an admin", probe.connect(Port.PEER, ca.issue(admin()), member()));
        assertRefused(Port.ADMIN, "a client", probe.connect(Port.ADMIN, ca.issue(client()), client()));
        LeafIdentity other = LeafIdentity.node(first.clusterId(), 4711, "n8");
        assertRefused(Port.PEER, "another member", probe.connect(Port.PEER, ca.issue(other), member()));
    }

    /** Simulates an issuer whose clock is ten minutes ahead. */
    @Test
    @Order(3)
    void toleratesTenMinutesOfClockSkewInCertificates() throws Exception {
        Credentials early = ca.issue(member(), Instant.now().plus(Duration.ofMinutes(10)));
        for (Port port : PORTS) {
            assertThat(probe.connect(port, early, member())).as("at " + port).matches(Outcome::letIn);
        }
    }

    @Test
    @Order(3)
    void rejectsOldTlsVersions() throws Exception {
        String protocolVersion = "alert 70"; // RFC 5246 7.2.2
        for (Port port : PORTS) {
            assertThat(probe.offer(port, 0x0302)).as("TLS 1.1 at " + port).isEqualTo(protocolVersion);
        }
        assertThat(probe.offer(Port.PEER, 0x0303)).as("TLS 1.2 between members").isEqualTo(protocolVersion);
        assertThat(probe.offer(Port.ETCD, 0x0303)).isEqualTo("handshake goes on");
        assertThat(probe.offer(Port.ADMIN, 0x0303)).isEqualTo("handshake goes on");
    }

    // ---- certs renew | rotate-ca | revoke

    @Test
    @Order(4)
    void renewGivesOneNodeNewCertificates() throws Exception {
        X509Certificate before = shown(cluster.node(2));
        String others = serial(cluster.node(3));

        assertThat(cluster.node(2).ok("certs", "renew").out()).contains("renewed this node's certificates");

        assertThat(shown(cluster.node(2))).isNotEqualTo(before);
        assertThat(serial(cluster.node(3))).isEqualTo(others);
        assertThat(cluster.node(2).ok("certs", "status").out())
                .contains(
                        "CA sha256:",
                        "n1",
                        "n2",
                        "n3",
                        "etcd-client",
                        "admin",
                        serial(cluster.node(2)).substring(0, 12));
        assertClientsUndisturbed();
    }

    @Test
    @Order(5)
    void caRotationCanBeUndoneDuringGracePeriod() throws Exception {
        Credentials old = ca.issue(client());
        cluster.node(2).ok("certs", "rotate-ca", "--keep-old", "1h", "--yes");
        Waiting.until("the grace period", LIMIT, SecuredClusterTest::isInGracePeriod);
        assertThat(allAreSignedBy(SpkiPin.of(ca.certificate()).toString()))
                .as("the nodes keep the CA that old clients trust")
                .isTrue();
        assertThat(cluster.node(1).ok("certs", "status").out())
                .contains("is being replaced", "Update and restart the clients by");
        assertThat(cluster.node(1).exits(9, "certs", "rotate-ca").err())
                .contains("a CA rotation is already in progress");
        assertThat(probe.connect(Port.ETCD, old, client()))
                .as("both are believed")
                .matches(Outcome::letIn);

        cluster.node(3).ok("certs", "rotate-ca", "--undo");

        awaitRotated();
        assertThat(signing()).isEqualTo(SpkiPin.of(ca.certificate()).toString());
        assertThat(cluster.node(1).exits(9, "certs", "rotate-ca", "--undo").err())
                .contains("cannot be undone");
        assertClientsUndisturbed();
    }

    @Test
    @Order(6)
    void completedCaRotationRejectsOldCertificates() throws Exception {
        Map<Port, SSLContext> old = new TreeMap<>();
        for (Port port : PORTS) {
            old.put(port, PortProbe.context(ca.issue(member())));
            assertThat(probe.connect(port, Objects.requireNonNull(old.get(port)), member()))
                    .matches(Outcome::letIn);
        }

        cluster.node(1).ok("certs", "rotate-ca", "--keep-old", "1s", "--yes");

        awaitRotated();
        String now = signing();
        assertThat(now).isNotEqualTo(SpkiPin.of(ca.certificate()).toString());
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            assertThat(Pem.certificates(Files.readString(node.pki("ca.crt"))))
                    .as("whom " + node.name() + " believes")
                    .singleElement()
                    .extracting(one -> SpkiPin.of(one).toString())
                    .isEqualTo(now);
        }
        for (Port port : PORTS) { // resuming a TLS session must not bypass the certificate check
            assertRefused(port, "of the old CA", probe.connect(port, Objects.requireNonNull(old.get(port)), member()));
        }
        assertClientsUndisturbed();

        writes.close();
        cluster.node(1).ok("certs", "rotate-ca", "--keep-old", "0s");

        awaitRotated();
        for (int i = 0; i < watches.size(); i++) {
            try (OpenWatch untrusted = watches.get(i)) {
                Waiting.until("the watch of an untrusted certificate to end", LIMIT, () -> untrusted.ended() != null);
            }
            watches.set(i, new OpenWatch(cluster.node(i + 1)));
        }
        writes = SteadyWrites.beginInBackground(cluster.nodes(1, 2, 3));
        writes.awaitMore(50); // outlasts the reconnection of the peers
    }

    @Test
    @Order(7)
    void rejectsRevokedNodeOnEveryPort() throws Exception {
        AgentNode revoked = cluster.node(3);
        LeafIdentity its = LeafIdentity.of(shown(revoked)).orElseThrow();
        Map<String, Credentials> shown = new TreeMap<>();
        for (String who : List.of("node", "client", "admin")) {
            shown.put(who, credentials(revoked, who));
        }
        for (Port port : PORTS) {
            assertThat(probe.connect(port, shown.get("node"), its)).matches(Outcome::letIn);
        }
        assertThat(revoked.exits(AgentNode.REFUSED, "certs", "revoke", "n3", "--yes")
                        .err())
                .contains("cannot revoke its own certificate");

        cluster.node(1).ok("certs", "revoke", "n3", "--yes");

        for (AgentNode node : cluster.nodes(1, 2)) {
            PortProbe there =
                    new PortProbe(node.address(), LeafIdentity.of(shown(node)).orElseThrow());
            for (Port port : PORTS) {
                awaitRefused(port, "the revoked node", () -> there.connect(port, shown.get("node"), its));
            }
            awaitRefused(Port.ETCD, "its client", () -> there.connect(Port.ETCD, shown.get("client"), client()));
            awaitRefused(Port.ADMIN, "its admin", () -> there.connect(Port.ADMIN, shown.get("admin"), admin()));
        }
        Waiting.until("its living connections to end", LIMIT, () -> isCutOff(revoked));
        assertThat(cluster.node(1).ok("certs", "status").out()).contains("revoked");
        for (int i : new int[] {0, 1}) { // the remaining two nodes keep serving their watches
            assertThat(watches.get(i).ended()).isNull();
        }
        writes.awaitMore(20);
    }

    // ---- secrets

    @Test
    @Order(8)
    void logsAndDataFilesContainNoSecrets() throws Exception {
        writes.close();
        tokens.add(cluster.node(1).token()); // a token that is still valid
        Map<String, String> secrets = Secrets.of(cluster.nodes(1, 2, 3), tokens, ca);
        assertThat(secrets).hasSizeGreaterThan(10);
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            String log = Files.readString(node.directory().resolve("node.log"));
            assertThat(log).as("it logged at debug").contains("DEBUG");
            Secrets.assertNoneIn("the log of " + node.name(), log, secrets);
            String process = Files.readString(
                    Path.of("/proc/" + node.process().orElseThrow().pid() + "/cmdline"));
            Secrets.assertNoneIn("the command line of " + node.name(), process, secrets);
            Secrets.assertOnlyKeyFilesHold(node, secrets);
        }
    }

    @Test
    @Order(8)
    void otherUsersCannotReadKeysOrData() throws Exception {
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            Set<String> private0600 = Secrets.modes(node.directory().resolve("pki"), ".key", "kek");
            assertThat(private0600).as("keys of " + node.name()).containsExactly("rw-------");
            assertThat(Secrets.modes(node.directory(), "pki", "raft", "db", "run"))
                    .as("folders of " + node.name())
                    .allMatch(mode -> mode.endsWith("---"), "nothing for others");
        }
    }

    @Test
    @Order(9)
    void supportBundleOfRunningOrStoppedNodeContainsNoSecrets() throws Exception {
        Map<String, String> secrets = Secrets.of(cluster.nodes(1, 2, 3), tokens, ca);
        secrets.put("a stored value", "value of all-the-while");
        AgentNode node = cluster.node(2);

        assertThat(inspected(node, "running", secrets))
                .contains("\"applied", "quorlite_voters", "RUNNABLE", "pki/node.key", " DEBUG ", "CN=")
                .doesNotContain("json could not be collected", "txt could not be collected");
        node.kill();
        assertThat(inspected(node, "dead", secrets))
                .contains(
                        "status.json could not be collected: The node agent is not running on this host",
                        "pki/node.key",
                        " DEBUG ",
                        "CN=");
    }

    /** Creates a support bundle, asserts that it contains no secrets, and returns its concatenated files. */
    private static String inspected(AgentNode node, String name, Map<String, String> secrets) throws Exception {
        Path file = cluster.folder().resolve(name + ".tar.gz");
        node.ok("inspect", "-f", file.toString());
        Process tar = new ProcessBuilder("tar", "-xzOf", file.toString()).start();
        byte[] content = tar.getInputStream().readAllBytes();
        assertThat(tar.waitFor()).isZero();
        Secrets.assertNoneIn(name + ".tar.gz", new String(content, StandardCharsets.ISO_8859_1), secrets);
        return new String(content, StandardCharsets.UTF_8);
    }

    // ---- helpers

    private static LeafIdentity member() {
        return LeafIdentity.node(first.clusterId(), 4242, "n9");
    }

    private static LeafIdentity client() {
        return LeafIdentity.client(first.clusterId(), "probe");
    }

    private static LeafIdentity admin() {
        return LeafIdentity.admin(first.clusterId(), "probe");
    }

    private static void assertRefused(Port port, String who, Outcome outcome) {
        assertThat(outcome.letIn())
                .as(who + " at " + port + ": " + outcome.answer())
                .isFalse();
    }

    /** Waits until the port rejects the client. A revocation reaches members through the Raft log. */
    private static void awaitRefused(Port port, String who, Callable<Outcome> knock) throws Exception {
        Waiting.until(
                who + " to be refused at " + port, LIMIT, () -> !knock.call().letIn());
    }

    private static X509Certificate shown(AgentNode node) throws Exception {
        return Pem.certificates(Files.readString(node.pki("node.crt"))).get(0);
    }

    private static String serial(AgentNode node) throws Exception {
        return shown(node).getSerialNumber().toString(16);
    }

    private static Credentials credentials(AgentNode node, String who) throws Exception {
        return new Credentials(
                Pem.privateKey(Files.readString(node.pki(who + ".key"))),
                Pem.certificates(Files.readString(node.pki(who + ".crt"))));
    }

    private static JsonObject certs() throws Exception {
        return JsonParser.parseString(
                        cluster.node(1).ok("certs", "status", "-o", "json").out())
                .getAsJsonObject();
    }

    private static String pin(JsonElement authorityStatus) {
        return authorityStatus.getAsJsonObject().get("pin").getAsString();
    }

    /** Returns the pin of the CA that signed the first node's certificate. */
    private static String signing() throws Exception {
        List<X509Certificate> chain =
                Pem.certificates(Files.readString(cluster.node(1).pki("node.crt")));
        return SpkiPin.of(chain.get(chain.size() - 1)).toString();
    }

    private static boolean allAreSignedBy(String pin) throws Exception {
        Set<String> pins = new HashSet<>();
        for (AgentNode node : cluster.nodes(1, 2, 3)) {
            List<X509Certificate> chain = Pem.certificates(Files.readString(node.pki("node.crt")));
            pins.add(SpkiPin.of(chain.get(chain.size() - 1)).toString());
        }
        return pins.equals(Set.of(pin));
    }

    /**
     * Returns whether a CA rotation has reached its grace period, with the client files ready and no member pending.
     */
    private static boolean isInGracePeriod() throws Exception {
        JsonElement rotation = certs().get("rotation");
        return rotation != null
                && rotation.getAsJsonObject().get("clientFilesReady").getAsBoolean()
                && rotation.getAsJsonObject().getAsJsonArray("waitingFor").isEmpty();
    }

    private static void awaitRotated() throws Exception {
        Waiting.until("the rotation to end", LIMIT, () -> {
            JsonObject status = certs();
            return status.get("rotation") == null
                    && status.getAsJsonArray("authorities").size() == 1
                    && allAreSignedBy(pin(status.getAsJsonArray("authorities").get(0)));
        });
        // The last step reaches the members through the Raft log.
        Waiting.until("all to have dropped the other CA", LIMIT, () -> {
            for (AgentNode node : cluster.nodes(1, 2, 3)) {
                if (Pem.certificates(Files.readString(node.pki("ca.crt"))).size() != 1) {
                    return false;
                }
            }
            return true;
        });
    }

    private static boolean isCutOff(AgentNode node) throws Exception {
        for (JsonElement member : cluster.node(1).status().getAsJsonArray("members")) {
            JsonObject one = member.getAsJsonObject();
            if (one.get("name").getAsString().equals(node.name())) {
                return one.toString().contains("has no leader");
            }
        }
        return false;
    }

    private static void assertClientsUndisturbed() throws Exception {
        writes.awaitMore(20);
        Map<String, Long> written = Map.copyOf(writes.acknowledged());
        for (OpenWatch watch : watches) {
            watch.awaitAll(written);
        }
        assertThat(writes.failed()).isEmpty();
        assertThat(writes.retried()).as("what clients had to ask again").isEmpty();
    }
}
