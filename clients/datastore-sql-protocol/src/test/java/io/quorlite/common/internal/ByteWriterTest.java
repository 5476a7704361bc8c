package io.quorlite.common.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ByteWriterTest {
    private static final byte[] RELEASED = HexFormat.of()
            .parseHex(
                    "c8ac02ffffffffffffffffff018102030485060708000102c3a90001ffffffffffffffffff010103023ff8000000000000030161040109");

    @Test
    void writesTheReleasedEncodings() {
        ByteWriter out = new ByteWriter(1, RELEASED.length)
                .octet(200)
                .number(300)
                .number(-1)
                .fixedLong(0x8102030485060708L)
                .optional(null)
                .optional("é")
                .value(null)
                .value(Long.MIN_VALUE)
                .value(-2L)
                .value(1.5)
                .value("a")
                .value(new byte[] {9});

        assertThat(out.toBytes()).isEqualTo(RELEASED);
        assertThatThrownBy(() -> out.octet(0)).isInstanceOf(TooLongException.class);
    }

    @Test
    void readerDecodesTheReleasedEncodings() {
        ByteReader in = new ByteReader(RELEASED, IllegalStateException::new);

        assertThat(Arrays.<Object>asList(
                        in.octet(), in.number(), in.number(), in.fixedLong(), in.optional(), in.optional()))
                .containsExactly(200, 300L, -1L, 0x8102030485060708L, null, "é");
        assertThat(Arrays.<Object>asList(in.value(), in.value(), in.value(), in.value(), in.value(), in.value()))
                .containsExactly(null, Long.MIN_VALUE, -2L, 1.5, "a", new byte[] {9});
        assertThatThrownBy(in::octet).isInstanceOf(IllegalStateException.class).hasMessageContaining("end of input");
    }
}
