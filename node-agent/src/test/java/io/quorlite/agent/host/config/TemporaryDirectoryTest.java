package io.quorlite.agent.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class TemporaryDirectoryTest {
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
        Path current = killed(parent.resolve("node-agent-tmp-1"));
        Path begun = Files.createDirectory(parent.resolve("node-agent-sql-2"));
        Path elsewhere = killed(parent.resolve("data"));
        Path link = Files.createSymbolicLink(parent.resolve("node-agent-sql-3"), elsewhere);

        try (TemporaryDirectory directory = TemporaryDirectory.in(parent)) {
            assertThat(directory.path()).isEmptyDirectory();
            Files.writeString(directory.path().resolve("quorlite.db"), "a copy");
            assertThat(left).doesNotExist();
            assertThat(current).doesNotExist();
        }

        assertThat(parent).isDirectoryNotContaining(path -> path.toString().endsWith("quorlite.db"));
        assertThat(Files.list(parent)).containsExactlyInAnyOrder(begun, elsewhere, link);
        assertThat(elsewhere.resolve("copy/quorlite.db")).exists();
    }

    @Test
    void isOwnerOnlyAndCanBeClosedTwice() throws Exception {
        TemporaryDirectory directory = TemporaryDirectory.in(parent);
        assertThat(Files.getPosixFilePermissions(directory.path().resolve("..")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));

        directory.close();
        directory.close();

        assertThat(parent).isEmptyDirectory();
    }

    @Test
    @Full
    void secondDirectoryOfAProcessDoesNotReleaseTheLockOfTheFirst(@TempDir Path links) throws Exception {
        try (TemporaryDirectory first = TemporaryDirectory.in(parent)) {
            TemporaryDirectory.in(parent).close();
            TemporaryDirectory.in(Files.createSymbolicLink(links.resolve("alias"), parent))
                    .close();

            startCommand().destroyForcibly().waitFor();

            assertThat(first.path()).exists();
        }
    }

    @Test
    @Full
    void keepsTheDirectoryOfARunningProcessAndDeletesItAfterTheProcessIsKilled() throws Exception {
        Process command = startCommand();
        try {
            TemporaryDirectory.in(parent).close();
            assertThat(parent).isDirectoryRecursivelyContaining("glob:**/plaintext");
        } finally {
            command.destroyForcibly().waitFor();
        }
        assertThat(parent).isDirectoryRecursivelyContaining("glob:**/plaintext");

        TemporaryDirectory.in(parent).close();

        assertThat(parent).isEmptyDirectory();
    }

    @Test
    @Full
    void isDeletedOnSigterm() throws Exception {
        Process command = startCommand();

        command.toHandle().destroy();
        command.waitFor();

        assertThat(parent).isEmptyDirectory();
    }

    /** Starts a {@link Command}, and waits until it has written its file. */
    private Process startCommand() throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Command.class.getName(),
                        parent.toString())
                .start();
        assertThat(process.inputReader(StandardCharsets.UTF_8).lines().anyMatch("ready"::equals))
                .isTrue();
        return process;
    }

    /** A process that holds a temporary directory until its standard input is closed. */
    static final class Command {
        private Command() {}

        public static void main(String[] arguments) throws IOException {
            try (TemporaryDirectory directory = TemporaryDirectory.in(Path.of(arguments[0]))) {
                Files.writeString(directory.path().resolve("plaintext"), "what clients stored");
                System.out.println("ready");
                var unused = System.in.read();
            }
        }
    }
}
