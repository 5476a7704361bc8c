package io.quorlite.benchmarks.soak.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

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
        running.ifPresent(ProcessHandle::destroyForcibly);
        awaitEnd(running);
    }

    /** Stops the node gracefully at the end of a run, and kills it if that takes more than 30 seconds. */
    void end() throws InterruptedException {
        Optional<ProcessHandle> running = process();
        running.ifPresent(ProcessHandle::destroy);
        if (!awaitEnd(running)) {
            kill();
        }
    }

    private static boolean awaitEnd(Optional<ProcessHandle> process) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS_MAX);
        while (process.isPresent() && process.get().isAlive()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        return true;
    }

    /** Returns the node's process, or empty if it is not running. */
    public Optional<ProcessHandle> process() {
        try {
            String pid = Files.readString(directory().resolve("run/pid")).strip();
            return pid.isEmpty()
                    ? Optional.empty()
                    : ProcessHandle.of(Long.parseLong(pid))
                            .filter(ProcessHandle::isAlive)
                            .filter(this::isNode);
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the process is this node, because the PID that a killed node left behind may have been reused.
     */
    private boolean isNode(ProcessHandle process) {
        try { // ProcessHandle.Info has only the first 4,096 bytes, which a release archive's class path fills
            byte[] commandLine = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/cmdline"));
            return new String(commandLine, StandardCharsets.UTF_8)
                    .contains(directory().toString());
        } catch (IOException exited) {
            return false;
        }
    }

    /** Runs a {@code node-agent} command on this node's data directory and returns its output. */
    public String run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--data-dir", directory().toString()));
        Path output =
                // a file, because a node started by the command would keep a pipe open
                folder.resolve(name + "-command.txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge(JVM_OPTIONS, jvmOptions, (given, own) -> given + " " + own);
        Process process = builder.start();
        if (!process.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException(
                    name + ": " + String.join(" ", arguments) + " timed out:\n" + Files.readString(output));
        }
        if (process.exitValue() != 0) {
            throw new IOException(name + ": " + String.join(" ", arguments) + " exited with code " + process.exitValue()
                    + ":\n" + Files.readString(output));
        }
        return Files.readString(output);
    }
}
