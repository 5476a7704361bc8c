package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.common.internal.Pem;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.ExternalCa;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Retries {@code init} with a different CA after a failure that had already created certificates. The last attempt's CA
 * must be used.
 */
@Full
@RealTime
class InitRetryTest {
    private static final String TIMEOUT = "110s"; // generous: startup time is tested elsewhere

    @Test
    void retriedInitUsesLastCaAndLeavesNoPlaintextCaKey() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            ExternalCa company = ExternalCa.createIntermediate();
            Path certificate = Files.writeString(cluster.folder().resolve("company.crt"), company.certificatePem());
            Path key = Files.writeString(cluster.folder().resolve("company.key"), company.keyPem());
            String[] given = {"--timeout", TIMEOUT, "--ca-cert", certificate.toString(), "--ca-key", key.toString()};

            failsAndLeavesNothing(cluster.node(1), "--timeout", TIMEOUT);
            cluster.node(1).init(given);
            assertThat(Pem.certificates(Files.readString(cluster.node(1).pki("ca.crt"))))
                    .containsExactly(company.certificate());

            failsAndLeavesNothing(cluster.node(2), given);
            cluster.node(2).init("--timeout", TIMEOUT);
            assertThat(Pem.certificates(Files.readString(cluster.node(2).pki("ca.crt"))))
                    .singleElement()
                    .isNotEqualTo(company.certificate());
            for (AgentNode node : cluster.nodes(1, 2)) {
                assertThat(filesWith(node.pki(""), company.keyPem())).isEmpty();
            }
        }
    }

    /** Makes {@code init} fail late by blocking its socket path, and checks that no private key remains. */
    private static void failsAndLeavesNothing(AgentNode node, String... more) throws Exception {
        Path inTheWay = node.directory().resolve("run/etcd.sock/something");
        Files.createDirectories(inTheWay);

        List<String> arguments = Stream.concat(
                        Stream.of("init", "--name", node.name(), "--advertise", node.address()), Stream.of(more))
                .toList();
        assertThat(node.run(arguments.toArray(String[]::new)).exitCode()).isNotZero();

        assertThat(Files.readString(node.directory().resolve("node.log"))).contains("uses the CA");
        assertThat(filesWith(node.pki(""), "PRIVATE KEY")).isEmpty();
        Files.delete(inTheWay);
        Files.delete(inTheWay.getParent());
    }

    private static List<Path> filesWith(Path folder, String text) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            List<Path> found = files.filter(Files::isRegularFile).toList();
            return found.stream().filter(file -> contains(file, text)).toList();
        }
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
