package io.quorlite.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.cluster.Commands;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code node-agent sql} interactively in a terminal. */
@Full
@RealTime
class SqlPromptTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n;";
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final String CTRL_C = "\u0003";
    private static final String UP = "\u001b[A";

    @TempDir
    Path folder;

    @Test
    void supportsCompletionHistoryAndCtrlC() throws Exception {
        assumeTrue(Commands.has("script"), "no script, of util-linux, to make a terminal with");
        Path backup = folder.resolve("monday.db");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")))) {
            store.put(Op.Put.of(Bytes.utf8("/registry/pods/demo/web-0"), Bytes.utf8("v")))
                    .join();
            store.backup(backup);
        }
        Process terminal = begin("--kv --backup " + backup);
        try (OutputStream keys = terminal.getOutputStream()) {
            awaitText("kv> ");
            type(keys, "SELECT resou\t|| '!' || names\t\nFROM kv;\n"); // a statement on two lines
            awaitText("pods!demo");
            type(keys, "SELECT 'un' || 'der way'; " + ENDLESS + "\n");
            awaitText("under way");
            interruptUntil("interrupted", keys);
            type(keys, UP + UP + CTRL_C + ".mode json\nSELECT 'x' || 1 AS a;\n");
            awaitText("[{\"a\":\"x1\"}]");
            type(keys, ".quit\n");

            assertThat(terminal.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(terminal.exitValue()).as(output()).isZero();
        } finally {
            terminal.destroyForcibly();
        }
        Path history = folder.resolve("state/node-agent/sql_history");
        assertThat(history).content().contains("SELECT resource || '!' || namespace");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
    }

    /** Statements run on the node, so Ctrl-C must cancel them there. */
    @Test
    void queriesAndCancelsOnClusterDatabase() throws Exception {
        assumeTrue(Commands.has("script"), "no script, of util-linux, to make a terminal with");
        Path socket = Files.createDirectory(folder.resolve("run")).resolve("etcd.sock");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("data")));
                RunningServer server = RunningServer.start(
                        store,
                        EtcdServerConfig.builder()
                                .listen(UnixDomainSocketAddress.of(socket))
                                .build())) {
            Process terminal = begin("app --create --data-dir " + folder);
            try (OutputStream keys = terminal.getOutputStream()) {
                awaitText("app> ");
                type(keys, "CREATE TABLE payment(amount); INSERT INTO payment VALUES (20), (22);\n");
                awaitText("(2 rows changed)");
                type(keys, "SELECT 'sum ' || sum(amo\t) FROM paym\t;\n");
                awaitText("sum 42");
                type(keys, "SELECT 'un' || 'der way'; " + ENDLESS + "\n");
                awaitText("under way");
                interruptUntil("was cancelled", keys);
                type(keys, ".quit\n");
                assertThat(terminal.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } finally {
                terminal.destroyForcibly();
            }
            assertThat(store.databases().names()).containsExactly("app");
            assertThat(server.connections()).isZero();
        }
    }

    private Process begin(String arguments) throws IOException {
        // Reset SIGINT: a build that runs in the background of a script ignores it, and child processes inherit that.
        String command = "exec env --default-signal=INT '" + Launcher.path() + "' sql " + arguments;
        ProcessBuilder builder = new ProcessBuilder("script", "-qfec", command, "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment().put("TERM", "xterm");
        builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
        return builder.start();
    }

    /** Presses Ctrl-C repeatedly until {@code text} appears, because the first press may precede the statement. */
    private void interruptUntil(String text, OutputStream keys) throws InterruptedException {
        long[] pressed = {0};
        awaitText(text, () -> {
            if (System.nanoTime() - pressed[0] > AGAIN_NANOS) {
                pressed[0] = System.nanoTime();
                type(keys, CTRL_C);
            }
        });
    }

    private void type(OutputStream keys, String text) {
        try {
            keys.write(text.getBytes(StandardCharsets.UTF_8));
            keys.flush();
        } catch (IOException e) {
            throw new AssertionError("the terminal is gone:\n" + output(), e);
        }
    }

    private void awaitText(String text) throws InterruptedException {
        awaitText(text, () -> {});
    }

    private void awaitText(String text, Runnable meanwhile) throws InterruptedException {
        try {
            Waiting.until(text, LIMIT, () -> {
                meanwhile.run();
                return output().contains(text);
            });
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
}
