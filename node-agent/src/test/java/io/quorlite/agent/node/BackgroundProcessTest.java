package io.quorlite.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a data directory's node process is identified, and which user may start it. */
@RealTime
@JdkSensitive
final class BackgroundProcessTest {
    @TempDir
    private Path directory = Path.of("");

    private DataFolder folder = new DataFolder(directory);
    private BackgroundProcess background = new BackgroundProcess(folder);

    @BeforeEach
    void writeAPid() throws IOException {
        folder = new DataFolder(directory);
        background = new BackgroundProcess(folder);
        Files.createDirectories(folder.run());
        Files.writeString(folder.pid(), ProcessHandle.current().pid() + "\n");
    }

    /** The test's own JVM stands in for another Java program that has reused a killed node's PID. */
    @Test
    void ignoresStalePidFile() throws IOException {
        assertThat(background.process()).isEmpty();

        Files.createFile(directory.resolve("lock"));
        assertThat(background.process())
                .as("nor is it with a lock that nobody holds")
                .isEmpty();
    }

    /** A stopping node deletes its PID file while commands such as {@code leave} look for its process. */
    @Test
    void toleratesConcurrentDeletionOfPidFile() throws Exception {
        FutureTask<Boolean> deletions = new FutureTask<>(() -> {
            for (int i = 0; i < 3_000; i++) {
                Files.delete(folder.pid());
                Files.createFile(folder.pid());
            }
            return true;
        });
        new Thread(deletions).start();
        try {
            do {
                assertThat(background.process()).isEmpty();
            } while (!deletions.isDone());
        } finally {
            deletions.get();
        }
    }

    @Test
    void identifiesNodeByDirectoryLock() throws IOException {
        try (DirectoryLock unused = DirectoryLock.take(directory)) {
            assertThat(background.process()).contains(ProcessHandle.current());
        }
        assertThat(background.process()).isEmpty();
    }

    @Test
    void onlyDataOwnerMayStartNode() throws IOException {
        Path identity = Files.createFile(directory.resolve("identity"));
        DirectoryOwner.require(folder);

        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        Files.setAttribute(identity, "unix:uid", 4711);

        assertThatThrownBy(() -> DirectoryOwner.require(folder))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("is owned by user 4711");
    }

    /** Output of earlier starts is omitted, and for a known error only the final message is shown. */
    @Test
    void failedStartReportsProcessErrorMessage() throws Exception {
        Files.writeString(folder.log(), "2026-01-01T00:00:00.000Z INFO  Node an earlier one\n");

        assertThat(failedStart("echo 'The node did not start: port 1 is taken.'; echo 'give another'; exit 1"))
                .isEqualTo("The node did not start: port 1 is taken.\ngive another\nLog: " + folder.log());
        assertThat(failedStart(
                        "echo '2026-01-01T00:00:00.000Z INFO  Node n1 begins'; echo 'cannot read config'; exit 2"))
                .isEqualTo("The node did not start: cannot read config\nLog: " + folder.log());
        assertThat(failedStart("echo '2026-01-01T00:00:00.000Z ERROR Node disk \\0374'; echo 'broken'; exit 1"))
                .startsWith("The node did not start. Last lines of its log (")
                .contains("ERROR Node disk", "broken")
                .doesNotContain("an earlier one", "port 1");
    }

    private String failedStart(String script) throws Exception {
        Path launcher = Files.writeString(directory.resolve("launcher"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        String before = System.setProperty("node.agent.launcher", launcher.toString());
        try {
            Process process = background.start();
            AgentException refusal = catchThrowableOfType(
                    AgentException.class,
                    () -> background.awaitReady(process, true, Duration.ofMinutes(1), seen -> {}));
            return refusal.text().toString();
        } finally {
            if (before == null) {
                System.clearProperty("node.agent.launcher");
            } else {
                System.setProperty("node.agent.launcher", before);
            }
        }
    }
}
