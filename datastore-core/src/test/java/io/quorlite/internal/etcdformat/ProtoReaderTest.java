package io.quorlite.internal.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtoReaderTest {
    @Test
    void readsWhatTheWriterEncodesLikeGo() throws Exception {
        byte[] message = new ProtoWriter()
                .number(1, -1)
                .number(2, 0)
                .bytes(3, new byte[] {7})
                .bytes(3, new byte[] {8})
                .bytes(4, new byte[0])
                .number(1000, 300)
                .message();

        assertThat(message).asHexString().isEqualTo("08FFFFFFFFFFFFFFFFFF01" + "1A0107" + "1A0108" + "C03EAC02");
        assertThat(ProtoReader.numberIn(message, 1)).isEqualTo(-1);
        assertThat(ProtoReader.bytesIn(message, 3)).containsExactly(7);
        assertThat(ProtoReader.bytesIn(message, 4)).isEmpty();
        assertThat(ProtoReader.numberIn(message, 1000)).isEqualTo(300);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0a0501", // longer than the message
                "0affffffff07", // 2 GiB
                "0affffffff0f", // negative length
                "120501", // a skipped field that is longer than the message
                "1080", // unterminated varint
                "1101", // truncated fixed64
                "0801", // a varint instead of bytes
                "0201", // field 0
                "1314", // a group
                "16", // unknown wire type
            })
    void reportsMalformedMessageAsCorruption(String hex) {
        assertThatThrownBy(() -> ProtoReader.bytesIn(HexFormat.of().parseHex(hex), 1))
                .isInstanceOf(DamagedBackupException.class);
    }
}
