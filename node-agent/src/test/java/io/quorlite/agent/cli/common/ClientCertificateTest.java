package io.quorlite.agent.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.cluster.pki.Credentials;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.Connections;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientCertificateTest {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final TestPki pki = new TestPki();
    private final Credentials own = pki.node(1);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void presentsItsCertificateToAServerOfItsCa(String encoding) throws Exception {
        SSLContext client = ClientCertificate.node(writeFiles(Charset.forName(encoding)));

        assertThat(handshake(client, pki.node(2), "127.0.0.1")).isEqualTo(own.certificate());
    }

    @Test
    void rejectsServerCertificateOfAnotherCaOrHost() throws Exception {
        SSLContext client = ClientCertificate.node(writeFiles(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> handshake(client, new TestPki().node(2), "127.0.0.1"))
                .hasCauseInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> handshake(client, TestPki.printer(pki.ca), "localhost"))
                .hasCauseInstanceOf(CertificateException.class)
                .hasMessageContaining("localhost");
    }

    @Test
    void rejectsAnEmptyCaFile() throws Exception {
        DataFolder folder = writeFiles(StandardCharsets.UTF_8);
        Files.writeString(folder.pki().resolve("ca.crt"), "");

        assertThatThrownBy(() -> ClientCertificate.node(folder))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("no certificate found");
    }

    private DataFolder writeFiles(Charset encoding) throws IOException {
        DataFolder folder = new DataFolder(directory);
        Path files = Files.createDirectories(folder.pki());
        Files.writeString(files.resolve("ca.crt"), Pem.of(List.of(pki.ca.certificate())), encoding);
        Files.writeString(files.resolve("node.crt"), Pem.of(own.chain()), encoding);
        Files.writeString(files.resolve("node.key"), Pem.of(own.key()), encoding);
        return folder;
    }

    /**
     * Connects to a server that presents {@code shown}, and returns the client certificate that the server received.
     */
    private Certificate handshake(SSLContext client, Credentials shown, String host) throws Exception {
        SSLContext context = pki.context(shown);
        try (SSLServerSocket server = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getByName(host))) {
            server.setNeedClientAuth(true);
            FutureTask<Certificate> received = new FutureTask<>(() -> {
                try (SSLSocket accepted = (SSLSocket) server.accept()) {
                    return accepted.getSession().getPeerCertificates()[0];
                }
            });
            new Thread(received, "tls-server").start();
            PeerAddress address = new PeerAddress(host, server.getLocalPort());
            try (SSLSocket unused = Connections.open(client, address, TIMEOUT_MILLIS, TIMEOUT_MILLIS)) {
                return received.get();
            }
        }
    }
}
