package io.quorlite.faults;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Quorlite node that runs in its own process, started through the {@code node-agent} launcher script. By default its
 * data and logs share one folder. Not thread-safe.
 */
public final class NodeProcess implements AutoCloseable {
    private static final long STOP_SECONDS = 20;
    /** The JVM's exit code when it runs out of memory, and those for SIGILL, SIGABRT, SIGBUS and SIGSEGV. */
    private static final Set<Integer> CRASH_CODES = Set.of(3, 132, 134, 135, 139);

    private final String name;
    private final Path launcher;
    private final Path folder;
    private final List<String> options;
    private final Map<String, String> environment = new TreeMap<>(Map.of("NODE_AGENT_HEAP", "256m"));
    private Path dataParent;
    private @Nullable Process process;
    private int starts;
    private final List<String> crashes = new ArrayList<>();

    /**
     * Creates a node without starting it.
     *
     * @param options the options of {@code node-agent run}, except the name and the data directory
     */
    public NodeProcess(String name, Path launcher, Path folder, List<String> options) {
        this.name = name;
        this.launcher = launcher;
        this.folder = folder;
        this.dataParent = folder;
        this.options = List.copyOf(options);
    }

    /** Puts the data directory below {@code parent} from the next start on. The logs do not move. */
    public void keepDataIn(Path parent) {
        dataParent = parent;
    }

    /** Sets an environment variable of the node from its next start on. */
    public void setEnvironment(String variable, String value) {
        environment.put(variable, value);
    }

    public String name() {
        return name;
    }

    public Path dataDirectory() {
        return dataParent.resolve(name);
    }

    public void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(name + " is already running");
        }
        noteCrash();
        Files.createDirectories(folder);
        Files.createDirectories(dataParent);
        starts++;
        List<String> command = new ArrayList<>(List.of(
                launcher.toString(),
                "run",
                "--name",
                name,
                "--data-dir",
                dataDirectory().toString()));
        command.addAll(options);
        process = ChildProcess.start(command, environment, log(), log()).process();
    }

    /** Describes each run of the node that ended in a JVM crash. Such a crash may leave nothing in the log. */
    public List<String> crashes() {
        noteCrash();
        return crashes.stream().distinct().toList();
    }

    private void noteCrash() {
        if (process != null && !process.isAlive() && CRASH_CODES.contains(process.exitValue())) {
            crashes.add(name + " crashed with exit code " + process.exitValue() + "; see " + log().getFileName());
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /**
     * Returns the process id of the node's JVM. The launcher script execs the JVM, so the script and the JVM have the
     * same id.
     */
    public long pid() {
        if (process == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return process.pid();
    }

    /** Suspends the process with {@code SIGSTOP}; its connections stay open. Does nothing if the process has exited. */
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Resumes the process with {@code SIGCONT}. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        if (isAlive()) {
            ChildProcess.signal(pid(), signal);
        }
    }

    /** Returns the exit code. Call it only after the process has exited. */
    public int exitCode() {
        if (process == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return process.exitValue();
    }

    /** Kills the process with {@code SIGKILL}, without a flush or a shutdown, and waits until it has exited. */
    public void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly();
            process.waitFor();
        }
    }

    /** Sends {@code SIGTERM}, then {@code SIGKILL} after 20 s, and returns the exit code. */
    public int stop() throws InterruptedException {
        if (process == null) {
            return 0;
        }
        ChildProcess.stop(process.toHandle(), STOP_SECONDS);
        return process.waitFor();
    }

    /** Waits for the process to exit on its own, and returns its exit code. */
    public int awaitExit(long seconds) throws InterruptedException {
        if (process == null || !process.waitFor(seconds, TimeUnit.SECONDS)) {
            throw new AssertionError(name + " did not exit within " + seconds + " s:\n" + output());
        }
        return process.exitValue();
    }

    /** Returns the process's output since its last start. */
    public String output() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            return "cannot read the node's log: " + e.getMessage();
        }
    }

    /** Returns the node's output from all of its starts, with a separator line at each restart. */
    public String allOutput() throws IOException {
        List<String> outputs = new ArrayList<>();
        for (int i = 1; i <= starts; i++) {
            outputs.add(Files.readString(log(i)));
        }
        return outputs.stream().collect(Collectors.joining("\n--- restarted ---\n"));
    }

    private Path log() {
        return log(starts);
    }

    private Path log(int startNumber) {
        return folder.resolve(name + "-" + startNumber + ".log");
    }

    @Override
    public void close() throws InterruptedException {
        kill();
    }
}
