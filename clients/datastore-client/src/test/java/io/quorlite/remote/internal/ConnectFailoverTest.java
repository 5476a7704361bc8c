package io.quorlite.remote.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RealTime
@Timeout(120)
@JdkSensitive
class ConnectFailoverTest {
    @Test
    void triesNextHostIfConnectionIsLostDuringFirstRequest() throws IOException {
        ServerSocket first = stoppingAtFirstRequest("the first member is stopping");
        ServerSocket second = stoppingAtFirstRequest("the second member is stopping");
        try {
            String url = "jdbc:quorlite://127.0.0.1:%d,127.0.0.1:%d/app?connectTimeout=30"
                    .formatted(first.getLocalPort(), second.getLocalPort());

            assertThatThrownBy(() -> DriverManager.getConnection(url))
                    .hasMessageContainingAll("the first member", "the second member")
                    .extracting(failure -> ((SQLException) failure).getSQLState())
                    .isEqualTo("08001");
        } finally {
            first.close();
            second.close();
        }
    }

    private static ServerSocket stoppingAtFirstRequest(String reason) throws IOException {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        new Thread(() -> {
                    try (Socket client = server.accept()) {
                        OutputStream out = client.getOutputStream();
                        DataInputStream in = new DataInputStream(client.getInputStream());
                        out.write(Frames.PREFACE.getBytes(UTF_8));
                        in.skipNBytes(Frames.PREFACE.length());
                        while (in.readByte() != Frames.MESSAGE) {
                            in.skipNBytes(in.readInt());
                            out.write(Frames.headers(Map.of()));
                        }
                        out.write(Frames.frame(
                                Frames.END, ((char) Status.Code.UNAVAILABLE.value() + reason).getBytes(UTF_8)));
                        in.readAllBytes();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .start();
        return server;
    }
}
