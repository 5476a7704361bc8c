package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class TextLinesTest {
    /** Reads the bytes one at a time, as a slow pipe delivers them. */
    private static List<String> lines(byte[] bytes) throws IOException {
        ByteArrayInputStream slow = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, 1);
            }
        };
        List<String> lines = new ArrayList<>();
        try (TextLines text = new TextLines(slow, "x")) {
            for (String line = text.next(); line != null; line = text.next()) {
                lines.add(line);
            }
        }
        return lines;
    }

    /** Reads a string in which each character stands for one byte. */
    private static List<String> lines(String bytes) throws IOException {
        return lines(bytes.getBytes(ISO_8859_1));
    }

    /** In UTF-16, "上" and "不" contain the bytes of LF and CR. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void keepsCharactersAndLineBreaks(String charset) throws Exception {
        for (String mark : List.of("", "\ufeff")) {
            assertThat(lines((mark + "ab\n上不😀\r\n\r\ufffd").getBytes(charset)))
                    .containsExactly("ab\n", "上不😀\r\n", "\r", "\ufffd");
        }
    }

    @Test
    void windowsTextMayContainPairThatIsValidUtf8() throws Exception {
        assertThat(lines("a\nZoë\nGruß…".getBytes("windows-1252"))).containsExactly("a\n", "Zoë\n", "Gruß…");
    }

    @Test
    void rejectsMixedEncodingsWithLineNumber() {
        assertThatThrownBy(() -> lines("Zo\303\253\na\nZo\353"))
                .hasMessageStartingWith("Line 3 of x is not valid UTF-8");
        assertThatThrownBy(() -> lines("Zo\353\nZo\303\253")).hasMessageStartingWith("Line 2 of x contains UTF-8");
        assertThatThrownBy(() -> lines("Zo\353\n\320\257\320\275"))
                .hasMessageStartingWith("Line 2 of x contains UTF-8");
        assertThatThrownBy(() -> lines("Zo\303\253 Zo\353")).hasMessageStartingWith("Line 1 of x contains UTF-8");
    }

    @Test
    void rejectsBytesThatHaveNoCharacter() {
        assertThatThrownBy(() -> lines("a\201b")).hasMessageContaining("neither UTF-8 nor Windows-1252");
        assertThatThrownBy(() -> lines("\377\376a\0b")).hasMessageContaining("not valid UTF-16LE");
    }

    @Test
    void namesFilesThatAreNotText() {
        byte[] database = "SQLite format 3\0".getBytes(ISO_8859_1);
        assertThatThrownBy(() -> new TextLines(new ByteArrayInputStream(database), "x").next())
                .hasMessageContaining("node-agent sql import");
    }
}
