package io.quorlite.agent.observe.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.JdkSensitive;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that any local user can load the page, but that cluster data requires the key in its URL. */
@Timeout(60)
@JdkSensitive
class PageServerTest {
    private final PageServer page = PageServer.start(0, path -> {
        if (path.equals("/v1/status")) {
            return "{\"asked\":\"" + path + "\"}";
        }
        throw new AgentException(ErrorKind.UNREACHABLE, "NOT_RUNNING", "The node does not run.", "");
    });

    @AfterEach
    void stop() {
        page.close();
    }

    private String ask(String first, String... headers) throws IOException {
        URI address = URI.create(page.address());
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            String request = first + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String key() {
        return "Authorization: Bearer " + URI.create(page.address()).getFragment();
    }

    @Test
    void clusterDataRequiresKeyFromUrl() throws Exception {
        assertThat(ask("GET /v1/status", "Host: 127.0.0.1:8090", key()))
                .as("also through a tunnel")
                .startsWith("HTTP/1.1 200")
                .contains("{\"asked\":\"/v1/status\"}");
        assertThat(ask("GET /v1/status", "Host: localhost")).startsWith("HTTP/1.1 403");
        assertThat(ask("GET /v1/status", "Host: localhost", key() + "x")).startsWith("HTTP/1.1 403");
    }

    @Test
    void rejectsForeignHostsWritesAndOtherPaths() throws Exception {
        for (String host : new String[] {"rebound.example", "127.0.0.1.rebound.example", "localhost@x", ""}) {
            assertThat(ask("GET /v1/status", "Host: " + host, key())).as(host).startsWith("HTTP/1.1 403");
            assertThat(ask("GET /ui", "Host: " + host)).as(host).startsWith("HTTP/1.1 403");
        }
        assertThat(ask("POST /v1/status", "Host: localhost", "Content-Length: 0", key()))
                .startsWith("HTTP/1.1 405");
        for (String path : new String[] {"/v1/tokens", "/v1/activity?after=x", "/v1/status/", "/ui/../v1/tokens"}) {
            assertThat(ask("GET " + path, "Host: localhost", key())).as(path).startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void forwardsNodeErrorsAndStillServesPage() throws Exception {
        assertThat(ask("GET /v1/activity?after=12", "Host: localhost", key()))
                .startsWith("HTTP/1.1 503")
                .contains("The node does not run.");
        assertThat(ask("GET /ui", "Host: localhost"))
                .contains("<title>Quorlite</title>")
                .containsIgnoringCase("content-security-policy: default-src 'none'");
    }

    @Test
    void reportsUnavailablePort() {
        int taken = URI.create(page.address()).getPort();
        for (int port : new int[] {taken, 99_999}) {
            assertThatThrownBy(() -> PageServer.start(port, path -> ""))
                    .isInstanceOfSatisfying(
                            AgentException.class,
                            refusal -> assertThat(refusal.kind()).isEqualTo(ErrorKind.USAGE))
                    .hasMessageContaining("127.0.0.1:" + port);
        }
    }
}
