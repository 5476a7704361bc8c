package io.quorlite.agent.cli;

import io.quorlite.agent.admin.NodeStatus;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.node.Background;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.agent.service.InstalledService;
import io.quorlite.agent.service.InstalledService.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts a node through the service that is installed for its directory, or else as a background process. Not
 * thread-safe.
 */
final class NodeStart {
    /** The interval for polling the init system. Each poll spawns a process. */
    private static final long SERVICE_LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DataFolder folder;
    private final Background background;
    private final @Nullable InstalledService service;
    private @Nullable Process process;
    private long nextLookNanos;

    NodeStart(DataFolder folder) throws IOException {
        this.folder = folder;
        this.background = new Background(folder);
        this.service = InstalledService.of(folder).orElse(null);
    }

    /**
     * Checks that this user may start the node. Call it before anything is created or stopped.
     *
     * @throws Refusal if the node belongs to another account and has no service that runs under that account
     */
    void requireOwner() throws IOException {
        if (service == null) {
            background.requireOwner();
        }
    }

    /** Starts the node without waiting for it to be ready. */
    NodeStart begin() throws IOException, InterruptedException {
        if (service != null) {
            service.start();
            nextLookNanos = System.nanoTime() + SERVICE_LOOK_NANOS;
        } else {
            process = background.start();
        }
        return this;
    }

    /**
     * Waits until the node serves requests or, if {@code serving} is false, until its admin API responds.
     *
     * @throws Refusal if the node exits or takes longer than {@code limit}
     */
    NodeStatus awaitReady(boolean serving, Duration limit) throws IOException, InterruptedException {
        if (service == null) {
            return background.awaitReady(process, serving, limit, seen -> {});
        }
        String log = service.log();
        return background.awaitReady(
                () -> ended().map(ended -> Background.ended(ended.exitValue(), ended.words(), log)),
                log,
                serving,
                limit,
                seen -> {});
    }

    /** Returns the node's last log line if it has exited, otherwise empty. */
    Optional<String> lastWords() throws IOException, InterruptedException {
        return ended().map(ended -> ended.words().isEmpty()
                ? "no log output"
                : ended.words().get(ended.words().size() - 1));
    }

    private Optional<Ended> ended() throws IOException, InterruptedException {
        if (process != null) {
            return process.isAlive() ? Optional.empty() : Optional.of(new Ended(process.exitValue(), log()));
        }
        if (service == null || System.nanoTime() < nextLookNanos) {
            return Optional.empty();
        }
        nextLookNanos = System.nanoTime() + SERVICE_LOOK_NANOS;
        return service.ended();
    }

    private List<String> log() throws IOException {
        return Files.exists(folder.log()) ? Files.readAllLines(folder.log()) : List.of();
    }
}
