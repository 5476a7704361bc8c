package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the application in {@code src/test/spring-data} on H2 and on Quorlite. Only the differences that the manual
 * lists may occur.
 */
class SpringDataIT {
    private static final Path BUILT = ROOT.resolve("target/spring-example");

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void killAll() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process start(String log, String zone, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(log).toFile());
        builder.environment().put("TZ", zone);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    @ParameterizedTest
    @CsvSource({"4.2.1, America/New_York", "3.5.16, UTC", "4.2.1, UTC", "3.5.16, America/New_York"})
    void givesTheResultsOfH2(String boot, String zone) throws Exception {
        assumeTrue(
                Files.exists(BUILT.resolve("complete")), "the application is not built; run .ci/build-spring-example");
        String manual = Files.readString(ROOT.resolve("docs/guides/jpa.md"));
        String address = "127.0.0.1:" + FreePorts.draw(1).get(0);
        start(
                "node.log",
                zone,
                Launcher.path().toString(),
                "run",
                "--data-dir=" + folder.resolve("data"),
                "--listen-client=" + address);
        Waiting.until(
                "the node",
                Duration.ofMinutes(2),
                () -> Files.readString(folder.resolve("node.log")).contains(address));
        Path built = BUILT.resolve("comparison-" + boot + "/target");
        Process comparison = start(
                "out",
                zone,
                BUILT.resolve("jdk-17/bin/java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dfile.encoding=UTF-8",
                "-cp",
                built + "/classes:" + built + "/dependency/*",
                "comparison.Comparison",
                "jdbc:quorlite://" + address + "/",
                String.valueOf(Seeds.first()),
                String.valueOf(Seeds.first() + 1));
        assertThat(comparison.onExit()).succeedsWithin(Duration.ofMinutes(10));

        String output = Files.readString(folder.resolve("out"));
        assertThat(output)
                .doesNotContain("DIFFERENT", "WARN")
                .contains("compared ", "\nSlice uses QuorliteDataSource", "UnreplacedSlice uses QuorliteDataSource")
                .containsPattern("changed read .remote.*its thread used a second connection")
                .contains("truncation is not supported");
        assertThat(output.lines().filter(line -> line.startsWith("LISTED")))
                .allMatch(line ->
                        manual.contains("| " + line.substring(line.indexOf('[') + 1, line.indexOf(']')) + " |"));
    }
}
