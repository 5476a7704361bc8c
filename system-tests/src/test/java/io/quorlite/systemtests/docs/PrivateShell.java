package io.quorlite.systemtests.docs;

import io.quorlite.faults.Waiting;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A shell in its own network namespace, where the default ports and addresses are always free. Closing it kills all its
 * processes. Not thread-safe.
 */
final class PrivateShell implements AutoCloseable {
    private static final List<String> NAMESPACE =
            List.of("unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--fork", "--kill-child");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;
    private final Process shell;
    private final BufferedWriter input;
    private int commands;

    /**
     * Starts the shell.
     *
     * @param path folders to prepend to the {@code PATH}
     */
    PrivateShell(Path folder, List<Path> path) throws IOException, InterruptedException {
        this.folder = folder;
        ProcessBuilder builder = new ProcessBuilder(with("bash", "--noprofile", "--norc"))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("shell.log").toFile());
        String programs = String.join(":", path.stream().map(Path::toString).toList());
        builder.environment().merge("PATH", programs, (old, more) -> more + ":" + old);
        builder.environment().put("ETCDCTL_API", "3");
        this.shell = builder.start();
        this.input = shell.outputWriter(StandardCharsets.UTF_8);
        run("ip link set lo up");
    }

    /** Returns whether this user may create the namespaces. */
    static boolean isAllowed() throws InterruptedException {
        try {
            Process tried = new ProcessBuilder(with("ip", "link", "set", "lo", "up"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return tried.waitFor(10, TimeUnit.SECONDS) && tried.exitValue() == 0;
        } catch (IOException e) {
            return false; // unshare is not installed
        }
    }

    private static List<String> with(String... command) {
        return java.util.stream.Stream.concat(NAMESPACE.stream(), List.of(command).stream())
                .toList();
    }

    /** A command's exit code and its combined standard output and error. */
    record Ended(int exitCode, List<String> printed) {}

    /** Replaces the running shell with {@code shell}, which receives all later commands in the same folder. */
    void become(String shell) throws IOException {
        type("exec " + shell);
    }

    /** Runs a command and waits for it to exit. */
    Ended run(String command) throws IOException, InterruptedException {
        int number = ++commands;
        Path ended = folder.resolve(number + ".ended");
        type("{ " + command + "\n} >" + number + ".out 2>&1 </dev/null; echo $? >" + ended.getFileName());
        Waiting.until("the end of: " + command, LIMIT, () -> Files.exists(ended) && Files.size(ended) > 0);
        return new Ended(Integer.parseInt(Files.readString(ended).strip()), printed(number));
    }

    /**
     * Starts a background command and returns its number. Its standard error is kept separate, because a terminal would
     * not show that log.
     */
    int begin(String command) throws IOException {
        int number = ++commands;
        type(command + " >" + number + ".out 2>" + number + ".err </dev/null &");
        return number;
    }

    List<String> printed(int number) throws IOException {
        Path out = folder.resolve(number + ".out");
        return Files.exists(out) ? Files.readAllLines(out) : List.of();
    }

    private void type(String line) throws IOException {
        input.write(line + "\n");
        input.flush();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        input.close();
        shell.destroyForcibly(); // killing the namespace's first process kills all others
        shell.waitFor();
    }
}
