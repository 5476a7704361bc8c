package io.quorlite.systemtests.etcd;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.PrivateShell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs etcd's own process-level tests against the release archive's {@code etcd} command. Each test has a network
 * namespace with only loopback. {@code -Detcd.tests=PATTERN} runs the matching tests whole, including any exceptions.
 */
class EtcdSuiteIT {

    private static final Path BUILT = ROOT.resolve("target/etcd-tests");
    private static final Path DIST =
            ROOT.resolve(Objects.requireNonNullElse(System.getenv("QUORLITE_DIST"), "dist/target"));
    private static final Path EXCEPTIONS = Path.of("src/test/etcd-tests/exceptions.txt");
    private static final Path LOGS = Path.of("target/test-failures/etcd-tests").toAbsolutePath();
    private static final String SELECTION = System.getProperty("etcd.tests", "");
    private static final int SECONDS_MAX = 840;

    @TempDir
    static Path archive;

    /** One test function of a Go package. */
    record GoTest(String suite, String name) {}

    @BeforeAll
    static void unpackArchive() throws Exception {
        assumeTrue(Files.exists(BUILT.resolve("complete")), "etcd's tests are missing; run .ci/install-etcd-tests");
        assumeTrue(
                shell(archive, Map.of("DIST", DIST.toString()), "ls \"$DIST\"/quorlite-*.tar.gz")
                                .exitCode()
                        == 0,
                "the release archive is missing; build it with -Pdist");
        assumeTrue(PrivateShell.isAllowed(), "this user may not create a network namespace");
        Files.createDirectories(LOGS);
        CommandResult unpacked = shell(archive, Map.of("DIST", DIST.toString()), """
    tar -xf "$DIST"/quorlite-*-linux-"$(uname -m)".tar.gz --strip-components=1
    mkdir without-c2
    bin/etcd --version >without-c2/etcd.version
    ln -s "$BUILT/etcdctl" "$BUILT/etcdutl" bin
    ln -s "$BUILT/etcdctl" "$BUILT/etcdutl" without-c2
    """);
        assertThat(unpacked.exitCode()).as(unpacked.all()).isZero();
        // etcd's tests start a member without their own environment, so only a script can pass JVM options.
        // They also ask each member for its version, which would take two of a test's ten seconds on slow cores.
        Path script = Files.writeString(archive.resolve("without-c2/etcd"), """
    #!/bin/sh
    [ "$*" != --version ] || exec cat "$0.version"
    export NODE_AGENT_JAVA_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining'
    exec '%s' "$@"
    """.formatted(archive.resolve("bin/etcd")));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    private static CommandResult shell(Path folder, Map<String, String> environment, String script)
            throws IOException, InterruptedException {
        return RunningCommand.start(
                        Path.of("env"), folder, environment, "--chdir=" + folder, "BUILT=" + BUILT, "sh", "-ec", script)
                .await(SECONDS_MAX + 30);
    }

    private static List<GoTest> all() throws IOException, InterruptedException {
        List<GoTest> tests = new ArrayList<>();
        for (String suite : List.of("common", "e2e")) {
            shell(archive, Map.of("SUITE", suite), "\"$BUILT/$SUITE.test\" -test.list .")
                    .out()
                    .lines()
                    .filter(line -> line.startsWith("Test"))
                    .forEach(name -> tests.add(new GoTest(suite, name)));
        }
        return tests;
    }

    private static List<String> exceptions() throws IOException {
        return Files.readAllLines(EXCEPTIONS).stream()
                .filter(line -> line.startsWith("Test"))
                .toList();
    }

    static Stream<GoTest> selected() throws IOException, InterruptedException {
        List<String> exceptions = exceptions();
        return all().stream()
                .filter(test -> SELECTION.isEmpty()
                        ? !exceptions.contains(test.name())
                        : test.name().matches(SELECTION));
    }

    @Test
    void manualStatesTheCountsAndTheReasons() throws Exception {
        List<String> names = all().stream().map(GoTest::name).toList();
        List<String> excepted = exceptions().stream()
                .map(line -> line.replaceFirst("/.*", ""))
                .distinct()
                .toList();
        assertThat(names).doesNotHaveDuplicates().containsAll(excepted);
        assertThat(ROOT.resolve("README.md"))
                .content()
                .contains((names.size() - excepted.size()) + " of etcd's own " + names.size() + " ");
        assertThat(ROOT.resolve("docs/reference/etcd-differences.md"))
                .content()
                .contains(Files.readAllLines(EXCEPTIONS).stream()
                        .filter(line -> line.startsWith("# Row: "))
                        .map(line -> line.replace("# Row: ", "\n| "))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("selected")
    void passes(GoTest test, @TempDir Path folder) throws Exception {
        Path log = LOGS.resolve(test.name() + ".log");
        String skipped = exceptions().stream()
                .filter(line -> SELECTION.isEmpty() && line.startsWith(test.name() + "/"))
                .collect(Collectors.joining("|"));
        // Many tests give a whole cluster ten seconds, and C2 doubles the CPU time of a start. The tests of throughput
        // need C2.
        String bin = test.name().startsWith("TestWatchDelay") ? "bin" : "without-c2";
        Map<String, String> environment = Map.of(
                "TMPDIR",
                folder.toString(),
                "BIN",
                archive.resolve(bin).toString(),
                "SKIPPED",
                skipped,
                "LOG",
                log.toString());

        CommandResult result = shell(folder, environment, """
    ln -s "$BUILT/fixtures" .
    mkdir package
    cd package
    unshare --map-root-user --net --pid --mount-proc --fork --kill-child sh -ec '
      ip link set lo up
      "$BUILT/%s.test" -test.v -test.run "^%s$" -test.skip "$SKIPPED" -test.timeout %ds -bin-dir "$BIN"
      exit' >"$LOG" 2>&1
    """.formatted(test.suite(), test.name(), SECONDS_MAX));

        List<String> verdicts = Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.matches(" *--- (PASS|FAIL|SKIP): .*"))
                .toList();
        assertThat(result.exitCode()).as("%s; see %s", verdicts, log).isZero();
        // Go also reports a pass if all subtests were skipped.
        assertThat(verdicts.stream().skip(verdicts.size() > 1 ? 1 : 0))
                .as("see %s", log)
                .anyMatch(line -> line.contains("--- PASS"));
        Files.delete(log);
    }
}
