package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Searches for backups among files of other users, as after {@code runuser} in a shell of root. */
@Full
@RealTime
class UnreadableFilesTest {
    /** Enters $1, makes $2 unreadable, and runs the command without root's right to read every file. */
    private static final String SCRIPT = """
            cd "$1"
            locked=$2
            set -- "$3" $4 --data-dir "$5"
            [ "$(id -u)" != 0 ] || set -- setpriv --bounding-set=-dac_override,-dac_read_search "$@"
            trap 'chmod 700 "$locked"' EXIT
            chmod 0 "$locked"
            "$@"
            """;

    @Test
    void unreadableFileOrWorkingDirectoryHidesNoOtherBackup() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            node.init();

            Path home = Files.createDirectory(cluster.folder().resolve("home"));
            Path work = Files.createDirectory(home.resolve("work"));
            assertThat(run(node, work, work, "backup list")
                            .expect(0, "a node without backups")
                            .all())
                    .contains("found no backups", "permission denied: " + work);

            Path own = Files.createDirectories(node.directory().resolve("backups"));
            node.ok("backup", "create", "-f", own.resolve("own.db").toString());
            Files.copy(own.resolve("own.db"), work.resolve("copy.db"));
            Path notes = Files.writeString(work.resolve("another.txt"), "x".repeat(10_000));

            CommandResult listed = run(node, work, notes, "backup list").expect(0, "an unreadable file");
            assertThat(listed.out()).contains("own.db", "copy.db");
            assertThat(listed.err()).contains("cannot read " + notes);

            CommandResult named = run(node, work, notes, "backup list .").expect(1, "a named directory");
            assertThat(named.out()).contains("copy.db");
            assertThat(named.err()).contains("another.txt");
            named = run(node, work, notes, "backup list . -o json").expect(1, "an incomplete list for a program");
            assertThat(named.out()).isEmpty();
            assertThat(named.err()).contains("\"kind\":\"Error\"", "another.txt");

            for (Path locked : List.of(work, home)) {
                listed = run(node, work, locked, "backup list").expect(0, "an unreadable " + locked);
                assertThat(listed.out()).contains("own.db").doesNotContain("copy.db");
                assertThat(listed.err()).contains("permission denied: " + work);
            }

            assertThat(run(node, work, own, "backup list")
                            .expect(1, "the node's directory")
                            .err())
                    .contains("permission denied: " + own);

            Path unreadable = Files.copy(own.resolve("own.db"), own.resolve("unreadable.db"));
            listed = run(node, own, unreadable, "backup list").expect(1, "inside the node's directory");
            assertThat(listed.out()).containsOnlyOnce("own.db");
            assertThat(listed.err()).contains("cannot read " + unreadable);

            Path link = Files.createSymbolicLink(home.resolve("link"), notes);
            Files.copy(own.resolve("own.db"), home.resolve("other.db"));
            listed = run(node, home, work, "backup list").expect(0, "a link into an unreadable directory");
            assertThat(listed.all()).contains("other.db", "cannot read " + link);

            node.ok("stop");
            assertThat(run(node, work, notes, "recover").all()).contains("own.db", "copy.db", "cannot read " + notes);
        }
    }

    @Test
    void unreadableBackupDirectoryHidesNoContinuousBackup() throws Exception {
        try (AgentCluster cluster = AgentCluster.create()) {
            AgentNode node = cluster.node(1);
            Path target = Files.createDirectory(cluster.folder().resolve("continuous"));
            node.init();
            node.ok("config", "set", "backup.continuous.interval=1s", "backup.continuous.target=" + target);
            Waiting.until(
                    "the continuous backup",
                    Duration.ofSeconds(60),
                    () -> node.ok("backup", "list").out().contains("continuous backup of"));
            Path disk = Files.createDirectory(cluster.folder().resolve("disk"));
            Path own = Files.createSymbolicLink(
                    node.directory().resolve("backups"), Files.createDirectory(disk.resolve("backups")));

            for (Path workingDirectory : List.of(cluster.folder(), target)) {
                CommandResult listed =
                        run(node, workingDirectory, disk, "backup list").expect(1, "a link to a locked disk");
                assertThat(listed.out()).containsOnlyOnce("continuous backup of");
                assertThat(listed.err()).contains("permission denied: " + own);
            }
        }
    }

    private static CommandResult run(AgentNode node, Path workingDirectory, Path locked, String command)
            throws Exception {
        return CommandResult.run(
                Path.of("sh"),
                node.directory().resolveSibling(""),
                "-ec",
                SCRIPT,
                "sh",
                workingDirectory.toString(),
                locked.toString(),
                Launcher.path().toString(),
                command,
                node.directory().toString());
    }
}
