package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.host.service.InstalledService.Exit;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts a node: through systemd or OpenRC if a service is installed for its data directory, otherwise as a background
 * process. Not thread-safe.
 */
public final class NodeStart {
    /**
     * The interval for asking systemd or OpenRC whether the starting node has failed. It is long because each poll
     * spawns a process.
     */
    private static final long SERVICE_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DataFolder folder;
    private final BackgroundProcess background;
    private final @Nullable InstalledService service;
    private @Nullable Process process;
    private long nextPollNanos;

    public NodeStart(DataFolder folder) throws IOException {
        this.folder = folder;
        this.background = new BackgroundProcess(folder);
        this.service = InstalledService.of(folder).orElse(null);
    }

    /**
     * Checks that the current OS user may start the node. Call this before creating files or stopping the node.
     *
     * @throws AgentException if another user owns the data directory and no service is installed to run the node as
     *     that user
     */
    public void requireOwner() throws IOException {
        if (service == null) {
            background.requireOwner();
        }
    }

    /** Starts the node without waiting for it to be ready. */
    public NodeStart begin() throws IOException, InterruptedException {
        if (service != null) {
            service.start();
            nextPollNanos = System.nanoTime() + SERVICE_POLL_NANOS;
        } else {
            process = background.start();
        }
        return this;
    }

    /**
     * Waits until the node serves requests or, if {@code serving} is false, until its admin API responds.
     *
     * @throws AgentException if the node exits or takes longer than {@code limit}
     */
    public NodeStatus awaitReady(boolean serving, Duration limit) throws IOException, InterruptedException {
        if (service == null) {
            return background.awaitReady(process, serving, limit, seen -> {});
        }
        String log = service.log();
        return background.awaitReady(
                () -> ended().map(ended -> BackgroundProcess.startFailure(ended.exitValue(), ended.words(), log)),
                log,
                serving,
                limit,
                seen -> {});
    }

    /** Returns the node's last log line if it has exited, otherwise empty. */
    Optional<String> lastLogLine() throws IOException, InterruptedException {
        return ended().map(ended -> ended.words().isEmpty()
                ? "no log output"
                : ended.words().get(ended.words().size() - 1));
    }

    private Optional<Exit> ended() throws IOException, InterruptedException {
        if (process != null) {
            return process.isAlive() ? Optional.empty() : Optional.of(new Exit(process.exitValue(), log()));
        }
        if (service == null || System.nanoTime() < nextPollNanos) {
            return Optional.empty();
        }
        nextPollNanos = System.nanoTime() + SERVICE_POLL_NANOS;
        return service.startFailure();
    }

    private List<String> log() throws IOException {
        return Files.exists(folder.log())
                ? new String(Files.readAllBytes(folder.log()), StandardCharsets.UTF_8)
                        .lines()
                        .toList()
                : List.of();
    }
}
