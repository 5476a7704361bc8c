package io.quorlite.agent.node;

import io.quorlite.agent.observe.logging.JsonLogLayout;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.replication.Impairment;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops a node as a background process. The process runs in its own session, so that closing the terminal
 * does not kill it. It logs to a file in its data directory and is identified by the PID file there.
 */
public final class BackgroundProcess {
    /** The system property in which the launcher script passes its own path. */
    private static final String LAUNCHER = "node.agent.launcher";

    private static final long POLL_MILLIS = 25;
    private static final int LOG_LINES = 15;
    /**
     * Matches an ordinary line of the node's log, which starts with a timestamp or continues a stack trace. It does not
     * match the error message that the process prints when it exits.
     */
    private static final Pattern LOG_LINE = Pattern.compile("^(\\d{4}-\\d\\d-\\d\\dT|\\s|$)");

    private static final String NOT_STARTED = "The node did not start";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** Detects that a node's start has failed. */
    @FunctionalInterface
    public interface Failure {
        /** Returns the error that made the node's start fail, or empty if the start may still succeed. */
        Optional<AgentException> found() throws IOException, InterruptedException;
    }

    private final DataFolder folder;
    private long logBefore; // the log's size in bytes when this instance started the process

    public BackgroundProcess(DataFolder folder) {
        this.folder = folder;
    }

    /** Returns the agent's process, or empty if it is not running. */
    public Optional<ProcessHandle> process() throws IOException {
        return DirectoryHolder.agent(folder);
    }

    /**
     * Checks that the current user owns the data directory, and may therefore start the node.
     *
     * @throws AgentException if another user owns it; the node would create files that this owner cannot open
     */
    public void requireOwner() throws IOException {
        DirectoryOwner.require(folder);
    }

    /**
     * Starts the node's process and returns without waiting.
     *
     * @throws AgentException if the data directory belongs to another user
     */
    public Process start() throws IOException {
        DurableFile.createDataDirectory(folder.root());
        List<String> command = new ArrayList<>(launcher());
        command.addAll(List.of("run", "--data-dir", folder.root().toString()));
        Map<String, String> memory = MemoryVariables.remembered(folder);
        return start(command, variables -> memory.forEach(variables::putIfAbsent), folder.root());
    }

    /**
     * Starts the node with the given command line, for example to run another version.
     *
     * @param line the command line; the process that it starts must itself be the node
     * @param environment modifies the environment variables inherited from this process
     * @throws AgentException if the data directory belongs to another user
     */
    public Process start(List<String> line, Consumer<Map<String, String>> environment, Path directory)
            throws IOException {
        requireOwner();
        List<String> command = new ArrayList<>();
        setsid().ifPresent(command::add);
        command.addAll(line);
        DurableFile.makePrivateFile(folder.log()); // the log names keys and users
        File log = folder.log().toFile();
        logBefore = log.length();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .redirectError(ProcessBuilder.Redirect.appendTo(log));
        environment.accept(builder.environment());
        return builder.start();
    }

    private static Optional<String> setsid() {
        for (String directory :
                System.getenv().getOrDefault("PATH", "/usr/bin:/bin").split(File.pathSeparator)) {
            Path program = Path.of(directory, "setsid");
            if (Files.isExecutable(program)) {
                return Optional.of(program.toString());
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the command that runs {@code node-agent}: the launcher script if there is one, otherwise this process's
     * JVM and class path.
     */
    public static List<String> launcher() {
        String launcher = System.getProperty(LAUNCHER);
        if (launcher != null) {
            return List.of(launcher);
        }
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-Xss512k",
                "-cp",
                System.getProperty("java.class.path"),
                "io.quorlite.agent.Main");
    }

    /**
     * Waits until the node serves clients or, if {@code serving} is false, until its admin API responds.
     *
     * @param process the result of {@link #start}; null for a process that was started elsewhere
     * @param seen called with each status that the node returns while this method waits
     * @throws AgentException if the process exits (the message includes the end of its log) or {@code limit} elapses
     */
    public NodeStatus awaitReady(@Nullable Process process, boolean serving, Duration limit, Consumer<NodeStatus> seen)
            throws IOException, InterruptedException {
        return awaitReady(
                () -> process == null || process.isAlive()
                        ? Optional.empty()
                        : Optional.of(startFailure(process.exitValue())),
                folder.log().toString(),
                serving,
                limit,
                seen);
    }

    /**
     * Waits until a node that was started elsewhere, for example by a service manager, serves clients or, if
     * {@code serving} is false, until its admin API responds.
     *
     * @param log the location of the node's log, for error messages
     */
    public NodeStatus awaitReady(
            Failure failure, String log, boolean serving, Duration limit, Consumer<NodeStatus> seen)
            throws IOException, InterruptedException {
        AdminClient client = AdminClient.local(folder);
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        String last = "its admin API has not responded yet";
        while (System.nanoTime() < deadlineNanos) {
            try {
                NodeStatus status = client.nodeStatus(CALL_TIMEOUT);
                seen.accept(status);
                if (status.ready() || !serving) {
                    return status;
                }
                last = status.impairmentsOrNone().stream()
                        .filter(impaired -> impaired.is(Impairment.Kind.HISTORY_CONFLICT))
                        .map(impaired -> "it " + impaired.message())
                        .findFirst()
                        .orElse(status.leaderId() == null ? "it has no leader" : "it is not serving clients yet");
            } catch (AgentException e) {
                Optional<AgentException> found = failure.found();
                if (found.isPresent()) {
                    throw found.get();
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new AgentException(
                ErrorKind.TIMEOUT,
                "TIMEOUT",
                "The node is not ready after " + limit.toSeconds() + " s: " + last
                        + ". Startup continues in the background.",
                Advice.of(
                        "Log: " + log + "; to check progress: ",
                        Step.of("status").in(folder.root())));
    }

    private AgentException startFailure(int exitValue) throws IOException {
        return startFailure(exitValue, sinceStart(), folder.log().toString());
    }

    /**
     * Builds the error for a process that exited during startup.
     *
     * @param lines the process's output
     * @param log the location of the node's log, for the message
     */
    public static AgentException startFailure(int exitValue, List<String> lines, String log) {
        ErrorKind exitCode = ErrorKind.of(exitValue);
        int exitMessageStart = lines.size();
        while (exitMessageStart > 0
                && !LOG_LINE.matcher(lines.get(exitMessageStart - 1)).find()) {
            exitMessageStart--;
        }
        // Report only the error message that the process printed on exit. After an internal error, report the preceding
        // log lines too, because they may explain it.
        if (exitMessageStart < lines.size() && (exitMessageStart == 0 || exitCode != ErrorKind.INTERNAL_ERROR)) {
            String words = String.join("\n", lines.subList(exitMessageStart, lines.size()));
            return new AgentException(
                    exitCode,
                    "START_FAILED",
                    Advice.stored(words.startsWith(NOT_STARTED) ? words : NOT_STARTED + ": " + words),
                    "Log: " + log);
        }
        return new AgentException(
                exitCode, "START_FAILED", NOT_STARTED + ". Last lines of its log (" + log + "):\n" + tail(lines), "");
    }

    /** Returns the log lines written since the process was started, with JSON lines converted to text. */
    private List<String> sinceStart() throws IOException {
        if (!Files.exists(folder.log())) {
            return List.of();
        }
        try (InputStream log = Files.newInputStream(folder.log())) {
            // if the log is now shorter than at the start, it was rotated: read it from the beginning
            log.skipNBytes(Files.size(folder.log()) < logBefore ? 0 : logBefore);
            return new String(log.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .flatMap(line -> JsonLogLayout.text(line).lines())
                    .toList();
        }
    }

    /** Returns the last lines of the log, indented and without stack frames. */
    private static String tail(List<String> lines) {
        List<String> words =
                lines.stream().filter(line -> !line.startsWith("\t")).toList();
        if (words.isEmpty()) {
            return "    (no output)";
        }
        return "    " + String.join("\n    ", words.subList(Math.max(0, words.size() - LOG_LINES), words.size()));
    }

    /**
     * Sends SIGTERM for a graceful shutdown and waits for the process to exit.
     *
     * @param waiting called after three seconds of waiting and then every five seconds
     * @return whether the process exited within {@code limit}; if not, it is left shutting down
     */
    public boolean stop(ProcessHandle process, Duration limit, Runnable waiting) throws InterruptedException {
        process.destroy();
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        long nextCallbackNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        while (DirectoryHolder.isRunning(process)) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            if (System.nanoTime() > nextCallbackNanos) {
                waiting.run();
                nextCallbackNanos += TimeUnit.SECONDS.toNanos(5);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return true;
    }
}
