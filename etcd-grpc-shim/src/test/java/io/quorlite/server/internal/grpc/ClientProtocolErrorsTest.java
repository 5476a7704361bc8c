package io.quorlite.server.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.server.ClientLimits;
import io.quorlite.server.internal.flow.ResponseMemoryLimiter;
import io.quorlite.server.internal.metrics.CallCounts;
import io.quorlite.tls.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Tests that protocol errors by clients close their connections and never log a stack trace. */
@Timeout(60)
class ClientProtocolErrorsTest {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    private final List<LogRecord> traces = Collections.synchronizedList(new ArrayList<>());
    private final Handler listener = new Handler() {
        @Override
        public void publish(LogRecord told) {
            if (told.getThrown() != null && told.getLevel().intValue() >= Level.INFO.intValue()) {
                traces.add(told);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() {
        Logger.getLogger("").addHandler(listener);
    }

    @AfterEach
    void ignore() {
        Logger.getLogger("").removeHandler(listener);
    }

    private static GrpcServer start(@Nullable ConnectionSecurity security) throws IOException {
        PortConfig config = new PortConfig(
                ClientListener.of(List.of(new InetSocketAddress("127.0.0.1", 0)), security),
                KeepAlive.DEFAULT,
                Duration.ofMillis(500),
                1 << 20,
                100,
                new ClientLimits(100, 100, 1 << 20, 1 << 20),
                Set.of(),
                () -> CompletableFuture.completedFuture(""));
        ReplicationStatus status = new ReplicationStatus(1, ReplicationStatus.Role.FOLLOWER, 1, 2, 1, 1);
        ReplicationView replication = new ReplicationView(() -> status, () -> status);
        return GrpcServer.start(config, replication, new ResponseMemoryLimiter(1 << 20), new CallCounts(), List.of());
    }

    /** Sends all parts and waits until the server closes the connection. */
    private static void send(GrpcServer server, byte[]... parts) throws IOException {
        int port = ((InetSocketAddress) server.addresses().get(0)).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            for (byte[] part : parts) {
                socket.getOutputStream().write(part);
            }
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException closed) {
            // The server has already closed the connection.
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void malformedFramesLeaveNoStackTrace() throws Exception {
        GrpcServer server = start(null);
        try {
            send(server, PREFACE, ascii("GET / HTTP/1.1\r\n\r\n"));
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, 1, 1, 5, 0, 0, 0, 2, (byte) 0x82
            }); // an even stream id, which only the server may use
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, 1, 1, 5, 0, 0, 0, 1, (byte) 0xff}); // truncated headers
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, 1, 1, 5, 0, 0, 0, 1, (byte) 0x82
            }); // required headers are missing
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, 4, 3, 0, 0, 0, 0, 9, 0, 0, 0, 8
            }); // RST_STREAM for a stream that was never opened
            // WINDOW_UPDATE with an increment of 0
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, 4, 8, 0, 0, 0, 0, 1, 0, 0, 0, 0});
            // an unknown pseudo-header
            byte[] pseudo = ascii("\u0000\u0003:xy\u0001a");
            send(server, PREFACE, SETTINGS, new byte[] {0, 0, (byte) pseudo.length, 1, 5, 0, 0, 0, 1}, pseudo);
            send(server, PREFACE);
            send(server, ascii("\u0016\u0003\u0001 no protocol\r\n\r\n"));
        } finally {
            server.stop();
        }
        assertThat(traces).extracting(LogRecord::getThrown).isEmpty();
    }

    @Test
    void invalidTlsHandshakesLeaveNoStackTrace() throws Exception {
        TestCa authority = new TestCa("test");
        GrpcServer server =
                start(new ConnectionSecurity(authority.identity(authority.issue(1)), (certificate, member) -> null));
        try {
            send(server, ascii("GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            send(server, PREFACE, SETTINGS);
            send(server, ascii("\u0016\u0003\u0001\u0000\u0005hello"));
            send(server, new byte[0]);
        } finally {
            server.stop();
        }
        assertThat(traces).extracting(LogRecord::getThrown).isEmpty();
    }

    @Test
    void disconnectDuringHandshakeIsNotLoggedAsRejection() throws Exception {
        ListAppender<ILoggingEvent> told = new ListAppender<>();
        var log = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(ConnectionSecurity.class);
        told.start();
        log.setLevel(ch.qos.logback.classic.Level.DEBUG);
        log.addAppender(told);
        TestCa authority = new TestCa("test");
        GrpcServer server =
                start(new ConnectionSecurity(authority.identity(authority.issue(1)), (certificate, member) -> null));
        try {
            send(server, new byte[0]);
        } finally {
            server.stop();
            LogQueue.flush();
            log.detachAppender(told);
            log.setLevel(null);
        }
        assertThat(told.list).extracting(ILoggingEvent::getFormattedMessage).isEmpty();
    }
}
