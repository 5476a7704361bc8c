package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.PrivateShell;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the installation guide with the release archive, on a host without Java or a network. */
@Full
@RealTime
class InstallPageTest {
    private static final Path ARCHIVES =
            ROOT.resolve(Objects.requireNonNullElse(System.getenv("QUORLITE_DIST"), "dist/target"));

    /**
     * A script that turns the current directory into a minimal root file system. It has only the C library and the
     * programs that the guide and the launcher need, and no temporary directory.
     */
    private static final String HOST = """
            mount --bind "$PWD" "$PWD"
            cd "$PWD"
            (set -e
            mkdir -p bin opt usr/local/bin proc dev
            for program in sh tar gzip ln readlink dirname; do
              cp -L "$(command -v $program)" bin/$program
            done
            find bin $TREE/runtime $TREE/lib/native -type f \\( -path '*bin/*' -o -name '*.so' \\) -exec ldd {} + 2>/dev/null |
              grep -o '/[^ ]*\\.so[^ :]*' | grep -v "^$TREE" | sort -u | xargs cp -L --parents --target-directory .
            mount --rbind /proc proc
            mount --rbind /dev dev)
            """;

    @TempDir
    Path folder;

    @Test
    void archiveRunsOnHostWithoutJavaOrNetwork() throws Exception {
        // .ci/run builds the archive concurrently with the tests.
        Waiting.until("the archive", Duration.ofMinutes(20), () -> Files.notExists(ARCHIVES.resolve("being-built")));
        Optional<Path> archive = archive();
        assumeTrue(archive.isPresent(), "no archive in " + ARCHIVES + ": ./mvnw -Pdist package makes it");
        assumeTrue(PrivateShell.isAllowed(), "no network of its own (unshare, ip) for this user");
        Path file = archive.get();
        Files.copy(file, folder.resolve(String.valueOf(file.getFileName())));

        try (PrivateShell shell = new PrivateShell(folder, List.of())) {
            PrivateShell.Ended made =
                    shell.run("TREE=" + file.toString().replaceAll("-linux-[^/]*$", "") + "\n" + HOST);
            assertThat(made.exitCode()).as(String.join("\n", made.printed())).isZero();
            shell.become("chroot . /bin/sh");
            assertThat(shell.run("export PATH=/usr/local/bin:/bin; command -v java")
                            .exitCode())
                    .isNotZero();

            PageReader reader = new PageReader(shell, folder, false);
            assertThat(reader.follow(ROOT.resolve("docs/getting-started/install.md")))
                    .isGreaterThan(5);
            assertThat(reader.differences()).isEmpty();
            growsToThreeNodes(shell);
            usesItsCaches(shell, "run --help");
            usesItsCaches(shell, "version");
            PrivateShell.Ended small =
                    shell.run("NODE_AGENT_PROFILE=small NODE_AGENT_JAVA_OPTIONS=-Xshare:on node-agent run --help");
            assertThat(small.exitCode()).as(String.join("\n", small.printed())).isZero();
        }
        assertThat(folder.resolve("tmp")).doesNotExist();
    }

    /** Asserts that two nodes can join the guide's node, and receive its key. */
    private static void growsToThreeNodes(PrivateShell shell) throws Exception {
        String join = "node-agent join $(node-agent add-node --data-dir n1 -o quiet)";
        for (String command : List.of(
                "node-agent start --data-dir n1",
                join + " --data-dir n2 --name n2 --advertise 127.0.0.12",
                join + " --data-dir n3 --name n3 --advertise 127.0.0.13",
                "test \"$(node-agent kv get greeting --data-dir n3)\" = hello",
                "node-agent status --wait ha --data-dir n3",
                "node-agent stop --data-dir n3",
                "node-agent stop --data-dir n2",
                "node-agent stop --data-dir n1")) {
            PrivateShell.Ended ended = shell.run(command);
            assertThat(ended.exitCode()).as("%s: %s", command, ended.printed()).isZero();
        }
    }

    /**
     * Asserts that the AOT cache loads. By default the JVM silently ignores an incompatible cache, which doubles the
     * startup time.
     */
    private static void usesItsCaches(PrivateShell shell, String command) throws Exception {
        PrivateShell.Ended ended = shell.run("NODE_AGENT_JAVA_OPTIONS=-XX:AOTMode=on node-agent " + command);
        assertThat(ended.exitCode()).as(String.join("\n", ended.printed())).isZero();
    }

    private static Optional<Path> archive() throws IOException {
        if (!Files.isDirectory(ARCHIVES)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(ARCHIVES)) {
            return files.filter(file -> file.toString().endsWith("-linux-x86_64.tar.gz"))
                    .findFirst();
        }
    }
}
