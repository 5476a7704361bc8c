package io.quorlite.agent.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.node.internal.admin.routes.CertificateOperations.AuthorityStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.CertificatesStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.RotationStatus;
import io.quorlite.node.internal.admin.server.AdminServer;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.DataFolder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsCommandTest {
    private static final String GENERATED = "CN=quorlite cluster CA 1799500216,O=quorlite 288c89d9ec103b5f";
    private static final String OLD_PIN = "sha256:" + "a".repeat(64);
    private static final String NEW_PIN = "sha256:" + "b".repeat(64);

    private final StringWriter out = new StringWriter();
    private final AtomicInteger rotations = new AtomicInteger();

    @TempDir
    Path folder;

    /** Runs {@code certs rotate-ca} on a node whose CA has the given subject, and returns the exit code. */
    private int rotate(String subject, String... options) throws Exception {
        DataFolder node = new DataFolder(folder);
        Files.createDirectories(node.adminSocket().getParent());
        List<AuthorityStatus> cas = List.of(new AuthorityStatus(OLD_PIN, subject, "2037-01-01T00:00:00Z"));
        RotationStatus rotation = new RotationStatus("believe", OLD_PIN, NEW_PIN, false, List.of(), null, true);
        Routes routes = new Routes()
                .add("GET", "/v1/certs", request -> new CertificatesStatus(cas, List.of(), null))
                .add("POST", "/v1/certs/rotation", request -> {
                    rotations.incrementAndGet();
                    return new CertificatesStatus(cas, List.of(), rotation);
                });
        List<String> line = new ArrayList<>(List.of("certs", "rotate-ca", "--data-dir=" + folder));
        line.addAll(List.of(options));
        PrintWriter both = new PrintWriter(out);
        try (AdminServer admin = new AdminServer(routes)) {
            admin.listen(node.adminSocket());
            return CommandLines.execute(
                    Map.of(), parser -> parser.setOut(both).setErr(both), line.toArray(String[]::new));
        }
    }

    @Test
    void rotationKeepsASuppliedCaWithoutConfirmation() throws Exception {
        assertThat(rotate("CN=Example Corp")).isEqualTo(2);

        assertThat(out.toString()).contains("CN=Example Corp", "--yes");
        assertThat(rotations.get()).isZero();
    }

    @Test
    void rotationReplacesASuppliedCaAfterConfirmation() throws Exception {
        assertThat(rotate("CN=Example Corp", "--yes")).isZero();

        assertThat(rotations.get()).isOne();
    }

    @Test
    void rotationSendsClientsToCertsIssueAndNotToTheNodesKeys() throws Exception {
        assertThat(rotate(GENERATED)).isZero();

        assertThat(out.toString()).contains("certs issue").doesNotContain("pki/");
    }

    @Test
    void rotationReplacesAGeneratedCaWithoutConfirmation() throws Exception {
        assertThat(rotate(GENERATED)).isZero();

        assertThat(rotations.get()).isOne();
    }
}
