package io.quorlite.systemtests.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.common.internal.Pem;
import io.quorlite.faults.Waiting;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.systemtests.fixture.EtcdUsers;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;

/**
 * Revokes a token, a certificate and a user after a backup, and presents them after each kind of recovery. A second set
 * that was never revoked must keep working.
 */
@Full
@RealTime
class RevokedAccessIT {
    private final Map<String, JsonObject> tokens = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // set by the test
    private Path folder;

    @Test
    void revokedCredentialsStayOutAfterEveryRecoveryThatCanKnow() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            folder = cluster.folder();
            AgentNode node = cluster.node(1);
            node.init("--listen-sql", node.address() + ":2383");
            long revision = grantAndBackUp(node);
            revoke(node);
            String past = folder + "/target --to-revision " + revision + " --passphrase-file " + folder + "/pass";
            String file = folder + "/backup.enc --passphrase-file " + folder + "/pass";

            node.kill(); // the database file now lacks the revocations, which only the Raft log has
            assertThat(restore(node, file + " --no-continue-backup", true))
                    .contains(
                            "Authentication stays on",
                            "Users in the backup that stay out: gone.",
                            "SQL tokens that stay revoked")
                    .doesNotContain("become valid");
            restore(node, file + " --force", true); // into the running cluster, which has a new ID
            node.ok("stop");
            node.ok("recover", "force-single", "--i-accept-data-loss");
            assertRevoked(node, "force-single");
            node.ok("stop");
            node.ok("recover", "salvage", "--i-accept-data-loss");
            assertRevoked(node, "salvage");
            node.ok("stop");
            restore(node, file, true);

            restore(node, file + " --other-cluster --revert-users", false);
            assertThat(new EtcdUsers(node).isEnabled()).isFalse();
            assertThat(admitsToken(node, "gone")).isFalse();
            node.kill();

            AgentNode fresh = cluster.node(2);
            String host = " --no-continue-backup --name n2 --advertise " + fresh.address() + " --listen-sql "
                    + fresh.address() + ":2383";
            assertThat(restore(fresh, file + host + " --dry-run", false))
                    .contains(
                            "Users that become valid: gone, kept, root.",
                            "Certificates that become valid: etcd-client, gone, kept.")
                    .containsPattern("SQL tokens that become valid: .*" + token("gone", "id"));
            restore(fresh, past + host, true);
            fresh.kill();

            AgentNode other = cluster.node(3);
            other.init("--listen-sql", other.address() + ":2383");
            restore(other, past + " --other-cluster", false);
            assertUsersAndTokens(other, "a restore into another running cluster");
        }
    }

    /** Returns a revision at which all credentials were valid, and authentication was off. */
    private long grantAndBackUp(AgentNode node) throws Exception {
        Path passphrase = Files.writeString(folder.resolve("pass"), "correct horse battery\n");
        node.ok("sql", "--create", "shop", "-c", "CREATE TABLE card(number)");
        new EtcdUsers(node).add("root", "password");
        for (String name : List.of("gone", "kept")) {
            new EtcdUsers(node).add(name, "password");
            node.ok("certs", "issue", name, "--dir", folder.resolve(name).toString());
            tokens.put(
                    name,
                    JsonParser.parseString(node.ok("sql", "token", "create", "shop", "-o", "json")
                                    .out())
                            .getAsJsonObject());
        }
        long revision = EtcdClients.put(node.channel(), "key", "before");
        node.ok(
                "config",
                "set",
                "backup.passphraseFile=" + passphrase,
                "backup.includeCa=true",
                "backup.continuous.interval=1s",
                "backup.continuous.target=" + Files.createDirectory(folder.resolve("target")));
        node.ok("backup", "create", "-f", folder + "/backup.enc", "--include-ca");
        awaitUpload(node, revision);
        return revision;
    }

    private void revoke(AgentNode node) throws Exception {
        EtcdClients.put(node.channel(), "key", "after");
        node.ok("sql", "token", "revoke", token("gone", "id"));
        // the file does not have this certificate, but admits its holder by name
        node.ok("certs", "issue", "gone", "--dir", folder + "/renewed");
        node.ok("certs", "revoke", "gone", "--yes");
        new EtcdUsers(node).delete("gone");
        new EtcdUsers(node).enable();
        var admin = EtcdClients.channel(node.address(), 2379, node.directory().resolve("pki"), "admin");
        try {
            awaitUpload(node, EtcdClients.put(admin, "key", "last"));
        } finally {
            admin.shutdownNow();
        }
    }

    private void awaitUpload(AgentNode node, long revision) throws InterruptedException {
        Waiting.until(
                "the upload of revision " + revision,
                Duration.ofSeconds(60),
                () -> node.run("backup", "list", folder + "/target")
                        .out()
                        .strip()
                        .endsWith("(revision " + revision + ")"));
    }

    private String restore(AgentNode node, String arguments, boolean check) throws Exception {
        String output = node.ok(("restore " + arguments + " --yes").split(" ")).out();
        if (check) {
            assertRevoked(node, arguments + "\n" + output);
        }
        return output;
    }

    private void assertRevoked(AgentNode node, String after) throws Exception {
        assertUsersAndTokens(node, after);
        assertThat(Stream.of("kept", "gone", "renewed").filter(name -> admitsCertificate(node, name)))
                .as("certificates after " + after)
                .containsExactly("kept");
    }

    private void assertUsersAndTokens(AgentNode node, String after) throws Exception {
        for (String name : List.of("gone", "kept")) {
            assertThat(new EtcdUsers(node).admits(name, "password"))
                    .as("user %s after %s", name, after)
                    .isEqualTo(name.equals("kept"));
            assertThat(admitsToken(node, name))
                    .as("token %s after %s", name, after)
                    .isEqualTo(name.equals("kept"));
        }
    }

    private boolean admitsCertificate(AgentNode node, String name) {
        try {
            Credentials own = new PkiDirectory(node.directory().resolve("pki"))
                    .credentials(CertificateRole.NODE)
                    .orElseThrow();
            Credentials presented = new PkiDirectory(folder.resolve(name))
                    .credentials(CertificateRole.CLIENT)
                    .orElseThrow();
            return new PortProbe(
                            node.address(), LeafIdentity.of(own.certificate()).orElseThrow())
                    .connect(
                            Port.ETCD,
                            presented,
                            LeafIdentity.of(presented.certificate()).orElseThrow())
                    .letIn();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean admitsToken(AgentNode node, String name) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "ca", Pem.certificates(Files.readString(node.pki("ca.crt"))).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://" + node.address() + ":2383/sql/shop/v2/pipeline"))
                .timeout(Duration.ofSeconds(30))
                .header("Authorization", "Bearer " + token(name, "token"))
                .POST(HttpRequest.BodyPublishers.ofString("""
                        {"requests":[{"type":"execute","stmt":{"sql":"SELECT 4111 + count(*) FROM card"}},{"type":"close"}]}"""))
                .build();
        return HttpClient.newBuilder()
                .sslContext(tls)
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .contains("\"4111\"");
    }

    private String token(String name, String field) {
        return Objects.requireNonNull(tokens.get(name)).get(field).getAsString();
    }
}
