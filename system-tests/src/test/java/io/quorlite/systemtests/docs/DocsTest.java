package io.quorlite.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.systemtests.fixture.PrivateShell;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SingleJdk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in the README and the manual, in order, and compares their output with the pages. */
@RealTime
@SingleJdk
@Full
class DocsTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path ETCD = ROOT.resolve("target/etcd/usr/bin");

    /** The pages that continue with the README's cluster. Each depends on the state that the previous page leaves. */
    private static final List<String> LATER_PAGES = List.of(
            "recovery.md",
            "troubleshooting.md",
            "configuration.md",
            "backup.md",
            "sql.md",
            "sql-over-keys.md",
            "partial-restore.md",
            "continuous-backup.md");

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
            reader.follow(ROOT.resolve("docs/security.md"));

            for (String name : List.of("n2", "n3")) {
                shell.run("node-agent stop --data-dir " + name);
                shell.run("node-agent recover inspect -o json --data-dir " + name + " >" + name + ".json");
            }
            shell.run("node-agent stop --data-dir n1; export NODE_AGENT_DATA_DIR=$PWD/n1");
            for (String page : LATER_PAGES) {
                reader.follow(ROOT.resolve("docs").resolve(page));
            }
            assertThat(reader.differences()).isEmpty();
        }
    }

    @Test
    void tutorialPrintsTheDocumentedOutput() throws Exception {
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        try (PrivateShell shell =
                new PrivateShell(folder, List.of(Launcher.path().getParent(), ETCD))) {
            PageReader reader = new PageReader(shell, folder, Files.exists(ETCD));
            assertThat(reader.follow(ROOT.resolve("docs/tutorial.md"))).isGreaterThan(10);
            assertThat(reader.differences()).isEmpty();
        }
    }
}
