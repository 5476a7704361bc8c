package io.quorlite.benchmarks.dqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class DqliteRowsTest {
    private static final long MORE_ROWS = 0xeeeeeeeeeeeeeeeeL;
    private static final long END_OF_ROWS = -1;

    private final DqliteRows rows = new DqliteRows();

    /**
     * Builds one response part with rows of an integer and a string. {@code 0x31} encodes their types, 1 and 3, in four
     * bits each.
     */
    private static ByteBuffer part(long mark, long... integers) {
        Message part = new Message().of(7).number(2).text("balance").text("owner");
        for (long integer : integers) {
            part.number(0x31).number(integer).text("somebody with a name");
        }
        ByteBuffer bytes = part.number(mark).end();
        return bytes.position(Message.WORD);
    }

    @Test
    void decodesRowsAcrossResponseParts() throws IOException {
        assertThat(rows.read(part(MORE_ROWS, 7, 8))).isTrue();
        assertThat(rows.read(part(END_OF_ROWS, 9))).isFalse();

        assertThat(rows.count()).isEqualTo(3);
        assertThat(rows.lastInteger()).isEqualTo(9);
    }

    @Test
    void rejectsTruncatedResponse() {
        ByteBuffer cut = part(END_OF_ROWS, 7);
        cut.limit(cut.limit() - Message.WORD);

        assertThatThrownBy(() -> rows.read(cut)).isInstanceOf(IOException.class);
    }
}
