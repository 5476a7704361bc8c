package io.quorlite.agent.etcd.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.replication.PeerAddress;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerClientTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n";

    @Test
    void readsHeadersInAnyCaseAndOnlyTheStatedLength() throws IOException {
        try (PeerClient.Response response =
                get("HTTP/1.0 503 Busy\r\nX-Quorlite-Version: 1\r\nCONTENT-LENGTH: 2\r\n\r\nabc")) {
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.isQuorlite()).isTrue();
            assertThat(response.text()).isEqualTo("ab");
        }
    }

    @Test
    void treatsABodyWithoutLengthAsEmpty() throws IOException {
        try (PeerClient.Response response = get(OK + "Server: x-quorlite-version: 1\r\n\r\nabc")) {
            assertThat(response.isQuorlite()).isFalse();
            assertThat(response.text()).isEmpty();
        }
    }

    @Test
    void streamsABodyThatIsTooLargeForText() throws IOException {
        int length = (4 << 20) + 1;
        try (PeerClient.Response response = get(OK + "Content-Length: " + length + "\r\n\r\n" + "x".repeat(length))) {
            assertThatIOException().isThrownBy(response::text).withMessageContaining("the limit is 4194304");

            ByteArrayOutputStream body = new ByteArrayOutputStream();
            response.transferTo(body);
            assertThat(body.size()).isEqualTo(length);
        }
    }

    @Test
    void reportsATruncatedBody() throws IOException {
        try (PeerClient.Response response = get(OK + "Content-Length: 9\r\n\r\nabc")) {
            assertThatThrownBy(() -> response.transferTo(OutputStream.nullOutputStream()))
                    .isInstanceOf(EOFException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", OK, "SSH-2.0-OpenSSH\r\n\r\n", "HTTP/1.1 OK\r\n\r\n"})
    void rejectsAnIncompleteOrMalformedHead(String response) {
        assertThatIOException().isThrownBy(() -> get(response).close());
    }

    @Test
    void rejectsAHeadAbove16KiB() {
        assertThatIOException()
                .isThrownBy(() ->
                        get(OK + "Server: " + "x".repeat(16 << 10) + "\r\n\r\n").close());
    }

    /** Sends a request to a server that writes {@code response} and ends its output. */
    private static PeerClient.Response get(String response) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<byte[]> serving = new FutureTask<>(() -> {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                    client.shutdownOutput();
                    return client.getInputStream().readAllBytes();
                }
            });
            new Thread(serving, "scripted-peer").start();
            return new PeerClient(peer -> null).get(new PeerAddress("127.0.0.1", server.getLocalPort()), "/");
        }
    }
}
