package io.quorlite.agent.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyDirectoryTest {
    @TempDir
    Path parent;

    /** Creates a directory as {@code kill -9} leaves it: complete, but unlocked. */
    private Path killed(Path directory) throws Exception {
        Files.createDirectories(directory.resolve("copy"));
        Files.writeString(directory.resolve("copy/quorlite.db"), "what clients stored");
        Files.createFile(directory.resolve("a.lock"));
        return directory;
    }

    @Test
    void deletesLeftoversOfKilledCommand() throws Exception {
        Path left = killed(parent.resolve("node-agent-sql-1"));
        Path begun = Files.createDirectory(parent.resolve("node-agent-sql-2"));
        Path elsewhere = killed(parent.resolve("data"));
        Path link = Files.createSymbolicLink(parent.resolve("node-agent-sql-3"), elsewhere);

        try (CopyDirectory directory = CopyDirectory.in(parent)) {
            assertThat(directory.path()).isEmptyDirectory();
            Files.writeString(directory.path().resolve("quorlite.db"), "a copy");
            assertThat(left).doesNotExist();
        }

        assertThat(parent).isDirectoryNotContaining(path -> path.toString().endsWith("quorlite.db"));
        assertThat(Files.list(parent)).containsExactlyInAnyOrder(begun, elsewhere, link);
        assertThat(elsewhere.resolve("copy/quorlite.db")).exists();
    }
}
