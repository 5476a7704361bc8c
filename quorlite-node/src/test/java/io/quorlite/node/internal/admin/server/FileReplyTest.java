package io.quorlite.node.internal.admin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.TlsContexts;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.client.Endpoint;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.PeerAddress;
import io.quorlite.server.internal.access.CallerRole;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.tls.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests responses that are larger than either side's buffers. */
@Timeout(60)
@RealTime
final class FileReplyTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int LENGTH = 20_000_003;

    @TempDir
    private Path directory = Path.of("");

    private final TestPki pki = new TestPki();
    private final byte[] content = new byte[LENGTH];
    private final BlockingQueue<FileChannel> sent = new LinkedBlockingQueue<>();
    private final Semaphore asked = new Semaphore(0);
    private final Semaphore gone = new Semaphore(0);
    private final AdminServer server = new AdminServer(new Routes()
            .add("POST", "/v1/backups", request -> {
                FileChannel file = FileChannel.open(directory.resolve("file"));
                sent.add(file);
                return AdminReply.file(file);
            })
            .add("POST", "/v1/backups/etcd", request -> {
                asked.release();
                gone.acquire();
                FileChannel file = FileChannel.open(directory.resolve("file"));
                sent.add(file);
                return AdminReply.file(file);
            })
            .add("POST", "/v1/backups/ca", request -> {
                throw new AgentException(ErrorKind.CONFLICT, "there is none");
            }));
    private List<AdminClient> clients = List.of();

    @BeforeEach
    void start() throws Exception {
        new Random(1).nextBytes(content);
        Files.write(directory.resolve("file"), content);
        PeerAddress port = new PeerAddress("127.0.0.1", FreePorts.drawOne());
        TlsIdentity identity = pki.identity(pki.node(1)).tls();
        server.listen(port, identity, (certificate, address) -> new AdminCaller(CallerRole.ADMIN, "admin", address));
        server.listen(directory.resolve("admin.sock"));
        TlsIdentity admin = pki.identity(pki.issue(
                        LeafIdentity.admin(TestPki.CLUSTER, "admin"), LeafCertificates.LIFETIME, Instant.now()))
                .tls();
        clients = List.of(
                new AdminClient(new Endpoint.Local(directory.resolve("admin.sock")), null),
                new AdminClient(
                        Endpoint.parse("https://" + port),
                        TlsContexts.create(admin.keyManager(), admin.trustManager())));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    @Full
    void sendsCompleteFileAndClosesIt() throws Exception {
        for (AdminClient client : clients) {
            byte[][] received = new byte[1][];

            client.download("POST", "/v1/backups", (body, length) -> received[0] = body.readNBytes((int) length), LONG);

            assertThat(received[0]).isEqualTo(content);
            awaitClosed();
        }
    }

    @Test
    void closesFileIfClientAbortsDownload() throws Exception {
        for (AdminClient client : clients) {
            assertThatThrownBy(() -> client.download(
                            "POST",
                            "/v1/backups",
                            (body, length) -> {
                                throw new UncheckedIOException(new IOException("no room here"));
                            },
                            LONG))
                    .as("it is not the node's fault")
                    .isInstanceOf(UncheckedIOException.class);

            awaitClosed();
        }
    }

    @Test
    void closesFileIfClientDisconnectedBeforeResponse() throws Exception {
        for (AdminClient client : clients) {
            Duration patience = Duration.ofMillis(250);
            do { // on a busy machine, the request may time out before it reaches the server
                Duration given = patience = patience.multipliedBy(2);
                assertThatThrownBy(() -> client.download("POST", "/v1/backups/etcd", (body, length) -> {}, given))
                        .isInstanceOf(AgentException.class);
            } while (!asked.tryAcquire());
            gone.release();

            awaitClosed();
        }
    }

    @Test
    void downloadReportsServerError() {
        for (AdminClient client : clients) {
            assertThatThrownBy(() -> client.download("POST", "/v1/backups/ca", (body, length) -> {}, LONG))
                    .isInstanceOf(AgentException.class)
                    .hasMessage("there is none");
        }
    }

    private void awaitClosed() throws InterruptedException {
        FileChannel file = sent.take();
        while (file.isOpen()) {
            Thread.onSpinWait();
        }
    }
}
