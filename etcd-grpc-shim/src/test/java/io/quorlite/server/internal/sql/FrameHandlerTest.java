package io.quorlite.server.internal.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorlite.jdbc.session.internal.Frames;
import io.quorlite.jdbc.session.internal.SessionStream;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the server's side of the driver's frames with a client that breaks the rules. */
@RealTime
@Timeout(60)
class FrameHandlerTest {
    private static final byte[] START = Frames.headers(Map.of(Frames.METHOD, SessionStream.METHOD));
    private static final byte[] PING = Frames.frame(Frames.PING, new byte[0]);

    private CountingMember member() throws IOException {
        return new CountingMember(MemberRole.LEADER, (name, create) -> {
            throw new AssertionError("no test opens a database");
        });
    }

    /** Connects, and sends the preface byte by byte. */
    private static Socket connect(CountingMember member) throws IOException {
        Socket socket =
                new Socket("127.0.0.1", Integer.parseInt(member.address().replaceFirst(".*:", "")));
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        for (byte octet : Frames.PREFACE.getBytes(UTF_8)) {
            socket.getOutputStream().write(octet);
        }
        assertThat(socket.getInputStream().readNBytes(Frames.PREFACE.length()))
                .asString(UTF_8)
                .isEqualTo(Frames.PREFACE);
        return socket;
    }

    @Test
    void returnsPingsAndRejectsOtherMethods() throws Exception {
        try (CountingMember member = member();
                Socket socket = connect(member)) {
            socket.getOutputStream().write(PING);
            socket.getOutputStream().write(Frames.headers(Map.of(Frames.METHOD, "etcdserverpb.KV/Put")));
            assertThat(socket.getInputStream().readAllBytes())
                    .startsWith(PING)
                    .endsWith(Frames.END, 0, 0, 0, 1, Status.Code.UNIMPLEMENTED.value());
        }
    }

    static Stream<byte[]> violations() {
        return Stream.of(START, Frames.frame((byte) 99, new byte[0]), header(Frames.CLIENT_BYTES_MAX + 1), header(-1));
    }

    private static byte[] header(int length) {
        return Frames.header(ByteBuffer.allocate(Frames.HEADER_BYTES), Frames.MESSAGE, length)
                .array();
    }

    @ParameterizedTest
    @MethodSource("violations")
    void closesTheConnectionAfterAViolation(byte[] frame) throws Exception {
        byte[] accepted = Frames.headers(Map.of(SessionStream.IS_LEADER, "true"));
        try (CountingMember member = member();
                Socket socket = connect(member)) {
            socket.getOutputStream().write(START);
            assertThat(socket.getInputStream().readNBytes(accepted.length)).isEqualTo(accepted);
            socket.getOutputStream().write(frame);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }
}
