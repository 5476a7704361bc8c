package io.quorlite.agent.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlArgumentTest {
    private static final String DECODED = "SELECT 'Zo\ufffd'";

    @TempDir
    Path folder;

    @Test
    void rejectsReplacementCharacterThatTheJvmInserted() throws Exception {
        Path commandLine = Files.writeString(folder.resolve("cmdline"), "java\0-c\0SELECT 'Zoë'\0", ISO_8859_1);

        assertThatThrownBy(() -> SqlArgument.requireIntact(DECODED, commandLine))
                .hasMessageContaining("not valid text");
        assertThatThrownBy(() -> SqlArgument.requireIntact(DECODED, folder.resolve("missing")))
                .hasMessageContaining("not valid text");
    }

    @Test
    void acceptsReplacementCharacterThatTheUserPassed() throws Exception {
        Path commandLine = Files.writeString(folder.resolve("cmdline"), "java\0--command=" + DECODED + "\0");

        assertThatCode(() -> SqlArgument.requireIntact(DECODED, commandLine)).doesNotThrowAnyException();
    }
}
