package io.quorlite.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.PortProbe;
import io.quorlite.systemtests.fixture.PortProbe.Port;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Restores a backup that includes the CA on a fresh host, and connects with the certificates from before. */
@Full
@RealTime
class CaRestoredTest {
    @Test
    void clientsKeepTheirCertificatesAndOldMembersAreRejected() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode lost = cluster.node(1);
            AgentNode restored = cluster.node(2);
            AgentNode joining = cluster.node(3);
            String passphrase = Files.writeString(cluster.folder().resolve("passphrase"), "correct horse battery\n")
                    .toString();
            Path backup = cluster.folder().resolve("backup.db.enc");
            Path oldPki = lost.directory().resolve("pki");
            lost.init();
            etcdctl(lost, oldPki, "put", "key", "before");
            lost.ok(
                    "certs",
                    "issue",
                    "stolen",
                    "--dir",
                    cluster.folder().resolve("stolen").toString());
            Path issued = cluster.folder().resolve("app");
            lost.ok("certs", "issue", "app", "--dir", issued.toString());
            lost.ok("certs", "revoke", "stolen", "--yes");
            lost.ok("backup", "create", "-f", backup.toString(), "--passphrase-file", passphrase, "--include-ca");
            lost.ok("certs", "renew"); // the backup does not know the renewed certificates
            assertThat(lost.log()).contains("exported the cluster's CA with its private key to a local caller");
            assertThat(Files.readString(backup, StandardCharsets.ISO_8859_1)).doesNotContain("PRIVATE KEY");
            lost.kill();

            assertThat(restore(restored, backup, passphrase, "--dry-run")).contains("Would keep the CA in the backup");
            assertThat(restore(restored, backup, passphrase, "--yes")).contains("Clients can keep their certificates");
            joining.joinBy(restored);

            for (AgentNode node : List.of(restored, joining)) {
                assertThat(etcdctl(node, oldPki, "get", "key")).contains("before");
                assertRejectsOldMember(node, new PkiDirectory(oldPki));
                Credentials stolen = credentials(cluster.folder().resolve("stolen"), CertificateRole.CLIENT);
                assertThat(admits(node, Port.ETCD, stolen)).isFalse();
            }
            restored.ok("certs", "issue", "--renew", "--dir", issued.toString());
            assertThat(admits(restored, Port.ETCD, credentials(issued, CertificateRole.CLIENT)))
                    .isTrue();
            assertThat(restored.run(
                                    "certs",
                                    "issue",
                                    "--renew",
                                    "--dir",
                                    cluster.folder().resolve("stolen").toString())
                            .err())
                    .contains("Cannot renew");
            Credentials oldClient = credentials(oldPki, CertificateRole.CLIENT);
            assertThat(admits(restored, Port.ETCD, oldClient)).isTrue();
            restored.ok("certs", "revoke", "etcd-client", "--yes");
            assertThat(admits(restored, Port.ETCD, oldClient)).isFalse();

            joining.kill();
            restored.kill();
            assertThat(restored.ok("restore", backup.toString(), "--passphrase-file", passphrase, "--yes", "--new-ca")
                            .out())
                    .contains("The CA in the backup was not used", "needs a new certificate", "certs issue");
            assertThat(Files.readString(restored.pki("ca.crt"))).isNotEqualTo(Files.readString(lost.pki("ca.crt")));
        }
    }

    private static String restore(AgentNode node, Path backup, String passphrase, String mode) throws Exception {
        return node.ok(
                        "restore",
                        backup.toString(),
                        "--passphrase-file",
                        passphrase,
                        "--name",
                        node.name(),
                        "--advertise",
                        node.address(),
                        mode)
                .out();
    }

    private static void assertRejectsOldMember(AgentNode node, PkiDirectory old) throws IOException {
        for (CertificateRole role : List.of(CertificateRole.NODE, CertificateRole.ADMIN)) {
            for (Port port : Port.values()) {
                assertThat(admits(node, port, credentials(old.path(), role)))
                        .as("the old %s certificate on the port %s", role, port)
                        .isFalse();
            }
        }
        Credentials current = credentials(node.directory().resolve("pki"), CertificateRole.ADMIN);
        assertThat(admits(node, Port.ADMIN, current)).isTrue();
    }

    private static boolean admits(AgentNode node, Port port, Credentials presented) throws IOException {
        LeafIdentity self = identity(credentials(node.directory().resolve("pki"), CertificateRole.NODE));
        return new PortProbe(node.address(), self)
                .connect(port, presented, identity(presented))
                .letIn();
    }

    private static Credentials credentials(Path directory, CertificateRole role) throws IOException {
        return new PkiDirectory(directory).credentials(role).orElseThrow();
    }

    private static LeafIdentity identity(Credentials credentials) {
        return LeafIdentity.of(credentials.certificate()).orElseThrow();
    }

    /** Runs etcdctl, which verifies the node's certificate against the {@code ca.crt} in {@code pki}. */
    private static String etcdctl(AgentNode node, Path pki, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                "--endpoints=" + node.url(),
                "--cacert=" + pki.resolve("ca.crt"),
                "--cert=" + pki.resolve("client.crt"),
                "--key=" + pki.resolve("client.key"),
                "--dial-timeout=30s",
                "--command-timeout=30s"));
        line.addAll(List.of(arguments));
        return RealEtcd.run("etcdctl", line.toArray(String[]::new));
    }
}
