package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member that runs as Quorlite's {@code etcd} command on free ports, and that can be started several times. */
final class EtcdProcess implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String READY = "ready to serve client requests";

    final String name;
    final Path directory;
    final int clientPort = FreePorts.drawOne();
    final Map<String, String> environment = new HashMap<>(Map.of("NODE_AGENT_HEAP", "256m"));
    String peerUrl = "http://127.0.0.1:" + FreePorts.drawOne();
    Path program = Launcher.path().resolveSibling("etcd");

    private final Path log;
    private @Nullable Process process;

    EtcdProcess(Path folder, String name) throws IOException {
        this.name = name;
        this.directory = folder.resolve(name);
        this.log = folder.resolve(name + ".log");
    }

    String clientUrl() {
        return "http://127.0.0.1:" + clientPort;
    }

    /** Returns the command line. A flag in {@code more} replaces the same flag of the usual ones. */
    List<String> command(String... more) {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--name=" + name,
                "--data-dir=" + directory,
                "--listen-client-urls=" + clientUrl(),
                "--advertise-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl));
        command.addAll(List.of(more));
        return command;
    }

    /** Starts the process with its {@link #command}. */
    EtcdProcess start(String... more) throws IOException {
        printLog();
        ProcessBuilder builder =
                new ProcessBuilder(command(more)).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        process = builder.start();
        return this;
    }

    void awaitReady() throws IOException, InterruptedException {
        Waiting.until(
                name + " to be ready",
                LIMIT,
                () -> output().contains(READY) || !started().isAlive());
        assertThat(output()).contains(READY);
    }

    /** Runs the real etcd from now on, or Quorlite's command again. */
    EtcdProcess asRealEtcd(boolean real) {
        program = real
                ? RealEtcd.binDirectory().orElseThrow().resolve("etcd")
                : Launcher.path().resolveSibling("etcd");
        return this;
    }

    void awaitOutput(String text) throws InterruptedException {
        Waiting.until(name + " to log '" + text + "'", LIMIT, () -> output().contains(text));
    }

    /** Runs a {@code node-agent} command in this member's directory. The arguments are separated by spaces. */
    String agent(int exitCode, String arguments) throws IOException, InterruptedException {
        return CommandResult.run(
                        Launcher.path(), log.resolveSibling(""), (arguments + " --data-dir=" + directory).split(" "))
                .expect(exitCode, arguments)
                .all();
    }

    void kill() throws InterruptedException {
        started().destroyForcibly();
        awaitExit();
    }

    /** Sends SIGTERM and returns the exit code. */
    int stop() throws InterruptedException {
        started().destroy();
        return awaitExit();
    }

    int awaitExit() throws InterruptedException {
        Waiting.until(name + " to exit", LIMIT, () -> !started().isAlive());
        return started().exitValue();
    }

    private Process started() {
        return Objects.requireNonNull(process, "the member was never started");
    }

    /** Returns the output of the latest start. */
    String output() throws IOException {
        return Files.readString(log);
    }

    /** Runs etcdctl with this member as its endpoint. The arguments are separated by spaces. */
    String etcdctl(String arguments) throws IOException, InterruptedException {
        return etcdctl(clientUrl(), arguments);
    }

    static String etcdctl(String endpoint, String arguments) throws IOException, InterruptedException {
        return RealEtcd.run(
                "etcdctl",
                ("--endpoints=" + endpoint + " --dial-timeout=30s --command-timeout=30s " + arguments).split(" "));
    }

    /** Prints the log, which the test's report shows only after a failure. */
    private void printLog() throws IOException {
        if (Files.exists(log)) {
            System.out.println("== " + name + "\n" + output());
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        printLog();
    }
}
