package io.quorlite.remote.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Drainable;
import io.quorlite.jdbc.session.internal.grpc.SessionFrame;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameEncodingTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100_000})
    void frameIsDrainedAndParsedWithOrWithoutKnownLength(int bytes) throws IOException {
        byte[] message = new byte[bytes];
        new Random(bytes).nextBytes(message);
        SessionFrame frame = new SessionFrame(7, true, message);
        ByteArrayOutputStream wire = new ByteArrayOutputStream();

        int drained = ((Drainable) SessionFrame.CONVERSE.streamRequest(frame)).drainTo(wire);
        SessionFrame ofUnknownLength = SessionFrame.CONVERSE.parseRequest(new ByteArrayInputStream(wire.toByteArray()));
        SessionFrame ofKnownLength = SessionFrame.CONVERSE.parseRequest(SessionFrame.CONVERSE.streamRequest(frame));

        assertThat(drained).isEqualTo(Integer.BYTES + bytes);
        assertThat(wire.toByteArray()).startsWith(0x80, 0, 0, 7);
        assertThat(ofUnknownLength.number()).isEqualTo(7);
        assertThat(ofUnknownLength.more()).isTrue();
        assertThat(ofUnknownLength.message()).isEqualTo(message);
        assertThat(ofKnownLength.message()).isEqualTo(message);
    }
}
