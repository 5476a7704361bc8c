package io.quorlite.node.internal.admin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.http.ErrorReply;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the errors for a missing response, in particular whether they report an unknown outcome. */
@RealTime
@SafetyVerdict
@JdkSensitive
final class AdminClientTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    @TempDir
    private Path directory = Path.of("");

    @Test
    void writeWithLostResponseReportsUnknownOutcome() throws Exception {
        AgentException refusal = errorAfterDisconnect("DELETE");

        assertThat(refusal.kind()).isEqualTo(ErrorKind.TIMEOUT);
        assertThat(refusal.code()).isEqualTo(AdminClient.NO_ANSWER);
        assertThat(refusal.text()).contains("may have taken effect");
    }

    @Test
    void readWithLostResponseReportsUnreachable() throws Exception {
        assertThat(errorAfterDisconnect("GET").kind()).isEqualTo(ErrorKind.UNREACHABLE);
    }

    @Test
    void missingSocketReportsUnreachable() {
        AgentException refusal = errorFrom(directory.resolve("none"), "DELETE");

        assertThat(refusal.kind()).isEqualTo(ErrorKind.UNREACHABLE);
    }

    /** With TLS 1.3 the alert arrives when the response is read, but the request was not executed. */
    @ParameterizedTest
    @ValueSource(strings = {"GET", "DELETE"})
    void rejectedCertificateIsNotReportedAsLostResponse(String method) {
        AdminClient client = new AdminClient(Endpoint.parse("https://127.0.0.1:2382"), null);
        IOException alert = new SSLHandshakeException("Received fatal alert: bad_certificate");

        AgentException refusal = client.failed(method, new AdminResponse.ResponseLostException(alert), LONG);

        assertThat(refusal.kind()).isEqualTo(ErrorKind.IDENTITY);
    }

    @Test
    void reportsThatPeerIsNotAnAdminApi() throws Exception {
        Path socket = directory.resolve("other.sock");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> answer(server, "SSH-2.0-OpenSSH"));
            AgentException refusal = errorFrom(socket, "GET");
            answered.join();

            assertThat(refusal.text()).contains("is not a node agent's admin API", "port 2382");
        }
    }

    /** Uses the response of release 0.1 to {@code kv get}. */
    @Test
    void reportsUnknownPathAsOlderNodeVersion() {
        AgentException told = new AgentException(ErrorKind.USAGE, "NOT_FOUND", "there is no /v1/keys/value", "");
        AdminResponse reply = new AdminResponse(404, Json.write(ErrorReply.of(told)));
        AdminClient here = new AdminClient(new Endpoint.Local(directory), null);
        AdminClient leader = new AdminClient(Endpoint.parse("https://127.0.0.1:2382"), null);

        AgentException refusal = here.error("/v1/keys/value?key=a", reply);

        assertThat(refusal.kind()).isEqualTo(ErrorKind.VERSION_SKEW);
        assertThat(refusal.text()).contains("older version", "node-agent restart");
        assertThat(leader.error("/v1/keys/value", reply).text())
                .contains("https://127.0.0.1:2382", "Upgrade that node");
        assertThat(here.error("/v1/members/n2", reply).text()).isEqualTo(told.text());
    }

    private static void answer(ServerSocketChannel server, String text) {
        try (SocketChannel caller = server.accept()) {
            caller.read(ByteBuffer.allocate(4096));
            caller.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the error from a node that reads the request and disconnects without responding. */
    private AgentException errorAfterDisconnect(String method) throws Exception {
        Path socket = directory.resolve("admin.sock");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            CompletableFuture<Void> gone = CompletableFuture.runAsync(() -> readAndDisconnect(server));
            AgentException refusal = errorFrom(socket, method);
            gone.join();
            return refusal;
        }
    }

    private static AgentException errorFrom(Path socket, String method) {
        AdminClient client = new AdminClient(new Endpoint.Local(socket), null);
        return catchThrowableOfType(AgentException.class, () -> client.call(method, "/v1/members/n2", null, LONG));
    }

    private static void readAndDisconnect(ServerSocketChannel server) {
        try (SocketChannel caller = server.accept()) {
            caller.read(ByteBuffer.allocate(4096));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
