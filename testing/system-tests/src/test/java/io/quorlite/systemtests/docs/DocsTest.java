package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.PrivateShell;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in the README and the manual, in order, and compares their output with the pages. */
@RealTime
@Full
class DocsTest {
    private static final Path ETCD = ROOT.resolve("target/etcd/usr/bin");
    private static final Path CONTINUOUS = ROOT.resolve("docs/operations/continuous-backup.md");
    private static final Path REBUILD = ROOT.resolve("docs/operations/rebuild.md");

    /** The number of commands in the section "All hosts are gone", which needs a cluster of its own. */
    private static final int REBUILD_COMMANDS = 4;

    @TempDir
    Path folder;

    @Test
    void readmeAndManualCommandsPrintTheDocumentedOutput() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        Files.createSymbolicLink(
                folder.resolve("node-agent"), ROOT.resolve("node-agent")); // the pages assume a clone of the repository
        try (PrivateShell shell =
                new PrivateShell(folder, List.of(Launcher.path().getParent(), ETCD))) {
            PageReader reader = new PageReader(shell, folder, Files.exists(ETCD));
            assertThat(reader.follow(ROOT.resolve("README.md"))).isGreaterThan(10);
            reader.follow(ROOT.resolve("docs/operations/security.md"));
            reader.follow(ROOT.resolve("docs/operations/certificates.md"));

            for (String name : List.of("n2", "n3")) {
                shell.run("node-agent stop --data-dir " + name);
                shell.run("node-agent recover inspect -o json --data-dir " + name + " >" + name + ".json");
            }
            shell.run("node-agent stop --data-dir n1; export NODE_AGENT_DATA_DIR=$PWD/n1");
            followLaterPages(reader);
            assertThat(reader.differences()).isEmpty();
        }
    }

    /** Continues with the README's cluster. Each page or section depends on the state that the previous one leaves. */
    private static void followLaterPages(PageReader reader) throws Exception {
        reader.follow(ROOT.resolve("docs/operations/quorum-loss.md"));
        reader.follow(ROOT.resolve("docs/operations/troubleshooting.md"));
        reader.follow(ROOT.resolve("docs/reference/configuration.md"));
        reader.follow(ROOT.resolve("docs/operations/backup-files.md"));
        reader.follow(ROOT.resolve("docs/operations/backup-encryption.md"));
        reader.follow(ROOT.resolve("docs/operations/restore.md"));
        int rebuilds = reader.follow(REBUILD, "Rebuild on the old hosts");
        reader.follow(ROOT.resolve("docs/operations/etcd-snapshots.md"));
        for (String page : List.of("sql.md", "sql-files.md", "sql-shell.md", "sql-over-keys.md")) {
            reader.follow(ROOT.resolve("docs/guides").resolve(page));
        }
        reader.follow(ROOT.resolve("docs/operations/restore-part.md"));
        int backups = reader.follow(CONTINUOUS, "Turn on the continuous backup");
        reader.follow(ROOT.resolve("docs/operations/restore-to-time.md"));
        backups += reader.follow(CONTINUOUS, "Restore drills");

        // A new or renamed section must not go untested.
        assertThat(Example.of(CONTINUOUS)).hasSize(backups);
        assertThat(Example.of(REBUILD)).hasSize(rebuilds + REBUILD_COMMANDS);
    }

    @Test
    void stopNamesTheDirectoryOfTheReadmesNode() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        assumeTrue(!DataFolder.byDefault(Map.of()).hasData(), "the command would stop this host's own node");
        try (PrivateShell shell =
                new PrivateShell(folder, List.of(Launcher.path().getParent()))) {
            int run = shell.begin("node-agent run");
            Polling.await("the node", () -> shell.printed(run).toString().contains("is ready"));
            assertThat(shell.run("node-agent stop").printed()).anyMatch(line -> line.contains("/data is stopped"));
        }
    }

    @Test
    void tutorialPrintsTheDocumentedOutput() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        try (PrivateShell shell =
                new PrivateShell(folder, List.of(Launcher.path().getParent(), ETCD))) {
            PageReader reader = new PageReader(shell, folder, Files.exists(ETCD));
            assertThat(reader.follow(ROOT.resolve("docs/getting-started/tutorial.md")))
                    .isGreaterThan(10);
            assertThat(reader.differences()).isEmpty();
        }
    }

    @Test
    void allHostsAreGoneRebuildsTheClusterAndItsBackup() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        try (PrivateShell shell =
                new PrivateShell(folder, List.of(Launcher.path().getParent(), ETCD))) {
            for (String command : List.of(
                    "mkdir backups; echo correct horse battery staple >passphrase",
                    "node-agent init --data-dir lost --name old --advertise 127.0.0.11",
                    "node-agent config set --data-dir lost backup.continuous.target=$PWD/backups backup.passphraseFile=$PWD/passphrase"
                            + " backup.includeCa=true backup.continuous.interval=1s",
                    "node-agent sql --data-dir lost --create shop -c 'CREATE TABLE item AS SELECT 4711 AS id'",
                    "node-agent backup drill --data-dir lost",
                    "node-agent stop --data-dir lost && rm -r lost")) {
                PrivateShell.Ended ended = shell.run(command);
                assertThat(ended.exitCode())
                        .as("%s: %s", command, ended.printed())
                        .isZero();
            }
            PageReader reader = new PageReader(shell, folder, Files.exists(ETCD));
            reader.follow(ROOT.resolve("docs/operations/recover.md"));
            assertThat(reader.follow(REBUILD, "All hosts are gone")).isEqualTo(REBUILD_COMMANDS);
            reader.follow(ROOT.resolve("docs/operations/staging-copy.md"));
            assertThat(reader.differences()).isEmpty();
            assertThat(String.join(
                            "\n",
                            shell.run("node-agent sql --data-dir n3 shop -c 'SELECT id FROM item'")
                                    .printed()))
                    .contains("4711");
            assertThat(String.join(
                            "\n",
                            shell.run("node-agent status --data-dir n2 -o json").printed()))
                    .containsPattern("backup.continuous.interval\": ?\"1s")
                    .doesNotContain("W-CONTINUOUS");
        }
    }
}
