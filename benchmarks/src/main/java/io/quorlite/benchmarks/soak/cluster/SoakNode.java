package io.quorlite.benchmarks.soak.cluster;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A simulated host with a data directory and an address, on which {@code node-agent} commands run. Only one thread at a
 * time may run commands; any thread may query the state.
 */
public final class SoakNode {
    private static final long COMMAND_SECONDS_MAX = 300;
    private static final long END_SECONDS_MAX = 30;
    private static final String JVM_OPTIONS = "NODE_AGENT_JAVA_OPTIONS";

    private final Path launcher;
    private final Path folder;
    private final String name;
    private final String address;
    private final String jvmOptions;

    /**
     * Creates a host.
     *
     * @param jvmOptions the node's JVM options, added to those in this process's environment
     */
    SoakNode(Path launcher, Path folder, String name, String address, String jvmOptions) {
        this.launcher = launcher;
        this.folder = folder;
        this.name = name;
        this.address = address;
        this.jvmOptions = jvmOptions;
    }

    public String name() {
        return name;
    }

    public String address() {
        return address;
    }

    public Path directory() {
        return folder.resolve(name);
    }

    void init() throws IOException, InterruptedException {
        run("init", "--name", name, "--advertise", address);
    }

    void join(SoakNode member) throws IOException, InterruptedException {
        String token = member.run("add-node", "-o", "quiet").strip();
        run("join", token, "--name", name, "--advertise", address);
    }

    public void stop() throws IOException, InterruptedException {
        run("stop");
    }

    /** Starts the node and waits until the cluster can tolerate a node failure again. */
    public void start() throws IOException, InterruptedException {
        run("start");
        run("status", "--wait", "ha", "--timeout", "120s");
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() throws InterruptedException {
        Optional<ProcessHandle> running = process();
        if (running.isPresent()) {
            ChildProcess.kill(running.get());
        }
    }

    /** Stops the node gracefully at the end of a run, and kills it if that takes more than 30 seconds. */
    void end() throws InterruptedException {
        Optional<ProcessHandle> running = process();
        if (running.isPresent()) {
            ChildProcess.stop(running.get(), END_SECONDS_MAX);
        }
    }

    /** Returns the node's process, or empty if it is not running. */
    public Optional<ProcessHandle> process() {
        return ChildProcess.nodeIn(directory());
    }

    /** Runs a {@code node-agent} command on this node's data directory and returns its output. */
    public String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--data-dir", directory().toString()));
        Path output = folder.resolve(name + "-command.txt");
        String options = (System.getenv().getOrDefault(JVM_OPTIONS, "") + " " + jvmOptions).strip();
        return ChildProcess.start(command, Map.of(JVM_OPTIONS, options), output, output)
                .awaitSuccess(COMMAND_SECONDS_MAX);
    }
}
