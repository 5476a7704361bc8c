package io.quorlite.node.internal.host.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class TextLinesTest {
    /** Reads the bytes one at a time, as a slow pipe delivers them. */
    private static List<String> lines(byte[] bytes, Charset named) throws IOException {
        ByteArrayInputStream slow = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, 1);
            }
        };
        List<String> lines = new ArrayList<>();
        try (TextLines text = new TextLines(slow, "x", named, "")) {
            for (String line = text.next(); line != null; line = text.next()) {
                lines.add(line);
            }
        }
        return lines;
    }

    /** Reads a string in which each character stands for one byte. */
    private static List<String> lines(String bytes) throws IOException {
        return lines(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    /** In UTF-16, "上" and "不" contain the bytes of LF and CR. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void keepsCharactersAndLineBreaks(String name) throws Exception {
        Charset charset = Charset.forName(name);
        List<String> lines = List.of("ab\n", "上不😀\r\n", "\r", "\ufffd\ud800\udc00");
        String text = String.join("", lines);

        assertThat(lines(text.getBytes(charset), charset)).isEqualTo(lines);
        assertThat(lines(("\ufeff" + text).getBytes(charset), ISO_8859_1)).isEqualTo(lines);
    }

    /** In Windows-1252, the byte of Mac Roman's "ë" is a quotation mark. */
    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "x-MacRoman"})
    void readsACodePageOnlyIfItIsNamed(String name) throws Exception {
        byte[] text = "a\nZoë".getBytes(name);

        assertThatThrownBy(() -> lines(text, UTF_8)).hasMessage("Line 2 of x is not valid UTF-8.");
        assertThat(lines(text, Charset.forName(name))).containsExactly("a\n", "Zoë");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32BE", "X-UTF-32LE-BOM"})
    void rejectsWideTextThatNoByteOrderMarkIdentifies(String name) {
        for (String text : List.of("a,b\n", "\na,b\n")) {
            assertThatThrownBy(() -> lines(text.getBytes(name), UTF_8)).hasMessageContaining("has zero bytes");
        }
    }

    @Test
    void rejectsBytesThatHaveNoCharacter() {
        assertThatThrownBy(() -> lines(new byte[] {'a', (byte) 0x81}, Charset.forName("windows-1252")))
                .hasMessageContaining("not valid windows-1252");
        assertThatThrownBy(() -> lines("\377\376a\0b")).hasMessageContaining("not valid UTF-16LE");
    }

    @Test
    void namesFilesThatAreNotText() {
        assertThatThrownBy(() -> lines("SQLite format 3\0")).hasMessageContaining("node-agent sql import");
        assertThatThrownBy(() -> lines("\37\213\10\0")).hasMessageContaining("gzip");
    }
}
