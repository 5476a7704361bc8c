package io.quorlite.systemtests.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A running command of a {@link Framework}. An application reads one request from each line of its standard input, and
 * prints {@code response: ok} or {@code response: failed}. The request {@code add NAME} inserts an account and two
 * purchases in one transaction. The request {@code delete NAME} deletes only the account, and leaves the purchases to
 * the database's cascade. Applications do not retry. Not thread-safe.
 */
final class ShopProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String RESPONSE = "response: ";

    private final Process process;
    private final Path log;
    private int requests;

    private ShopProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    static ShopProcess start(String command, Path directory, Map<String, String> environment) throws IOException {
        Path log = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        return new ShopProcess(builder.start(), log);
    }

    /** Sends a request without waiting for its response. */
    void send(String request) throws IOException {
        requests++;
        process.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits for the response to the last request, and returns whether the request succeeded. */
    boolean awaitResponse() throws Exception {
        try {
            Waiting.until("a response", TIMEOUT, () -> responses().size() >= requests || !process.isAlive());
        } catch (AssertionError e) {
            throw new AssertionError("the application does not respond:\n" + output(), e);
        }
        assertThat(responses()).as(output()).hasSize(requests);
        return responses().get(requests - 1).equals(RESPONSE + "ok");
    }

    /** Runs a request that must succeed. */
    void ok(String request) throws Exception {
        send(request);
        assertThat(awaitResponse())
                .as("success of '%s':%n%s", request, output())
                .isTrue();
    }

    /** Closes the command's input, and requires that the command then exits with 0. */
    void awaitSuccess() throws Exception {
        awaitSuccess(TIMEOUT);
    }

    void awaitSuccess(Duration timeout) throws Exception {
        process.getOutputStream().close();
        boolean exited = process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS);
        assertThat(exited && process.exitValue() == 0)
                .as("success of the command:%n%s", output())
                .isTrue();
    }

    private List<String> responses() throws IOException {
        return output().lines().filter(line -> line.startsWith(RESPONSE)).toList();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
