package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code node-agent demo} interactively in a terminal, and checks that it cleans up even if it is killed. */
@Full
@RealTime
@SafetyVerdict
class DemoTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern DIRECTORY = Pattern.compile("--data-dir (\\S+)/n1");

    @TempDir
    Path folder;

    private List<ProcessHandle> processes = List.of();
    private Path directory = Path.of("");

    @AfterEach
    void endAll() {
        processes.forEach(ProcessHandle::destroyForcibly);
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment().put("TERM", "xterm");
        // a real node's settings, which the demo must ignore
        Path settings = Files.writeString(folder.resolve("config.yaml"), "tls.mode: auto\n");
        builder.environment().put("NODE_AGENT_CONFIG", settings.toString());
        return builder.start();
    }

    private void awaitText(String text) throws InterruptedException {
        try {
            Waiting.until(text, LIMIT, () -> output().contains(text));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + output(), e);
        }
    }

    private String output() {
        try {
            return Files.readString(folder.resolve("output"));
        } catch (IOException e) {
            return "";
        }
    }

    /** Records the demo's processes and directory. Call it while all three nodes run. */
    private void remember(Process demo) {
        processes = demo.descendants().toList();
        String lines = processes.stream()
                .map(one -> one.info().commandLine().orElse(""))
                .reduce("", (all, line) -> all + line + "\n");
        Matcher named = DIRECTORY.matcher(lines);
        assertThat(named.find()).as(lines).isTrue();
        directory = Path.of(named.group(1));
        assertThat(directory).isDirectory();
    }

    private void awaitNothingLeft() throws InterruptedException {
        Waiting.until(
                "an end of " + processes + " and " + directory,
                LIMIT,
                () -> processes.stream().noneMatch(ProcessHandle::isAlive) && Files.notExists(directory));
    }

    @Test
    void keyPressesKillAndRestartLeader() throws Exception {
        assumeTrue(Commands.has("script"), "no script, of util-linux, to make a terminal with");
        Process terminal = start("script", "-qfec", "'" + Launcher.path() + "' demo", "/dev/null");
        try (OutputStream keys = terminal.getOutputStream()) {
            awaitText("press k to kill the leader");
            remember(terminal);

            press(keys, 'k');
            awaitText("no write lost");
            press(keys, 'b');
            awaitText("is back");
            press(keys, 'q');

            assertThat(terminal.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(terminal.exitValue()).as(output()).isZero();
        } finally {
            terminal.destroyForcibly();
        }
        assertThat(output())
                .containsPattern("(n\\d) is killed +it was the leader")
                .containsPattern("(n\\d) leads +writes resumed after \\d+ ms")
                .containsPattern("no write lost +[1-9][\\d,]* acknowledged writes were read back")
                .contains("all demo processes and files were removed");
        awaitNothingLeft();
    }

    @Test
    void killedDemoLeavesNoProcessesOrFiles() throws Exception {
        Process demo = start(Launcher.path().toString(), "demo", "--for", "1h");
        try {
            awaitText("read the keys");
            remember(demo);
        } finally {
            demo.destroyForcibly().waitFor();
        }
        awaitNothingLeft();
    }

    private static void press(OutputStream keys, char key) throws IOException {
        keys.write(key);
        keys.flush();
    }
}
