package io.quorlite.agent.node;

import io.quorlite.agent.observe.logging.AgentLogging;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.raft.snapshot.SnapshotProgress;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.routes.RunningConfiguration;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.MemoryProfile;
import io.quorlite.node.internal.runtime.ClusterReplacedException;
import io.quorlite.node.internal.runtime.CorruptNodeException;
import io.quorlite.node.internal.runtime.FrontEnd;
import io.quorlite.node.internal.runtime.Hosting;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.runtime.StartRepair;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.replication.DiskFullException;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.server.internal.grpc.AuditLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Runs a node in the foreground, from startup until a stop request or a fatal error. */
public final class RunningNode {
    private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);
    private static final long POLL_MILLIS = 20;
    private static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    /** The time after which a stopping node exits anyway. The systemd unit allows 60 s. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(50);

    private final NodeSettings settings;
    private volatile Node node;
    private final PrintWriter out;
    private final @Nullable FrontEnd frontEnd;

    private RunningNode(NodeSettings settings, Node node, PrintWriter out, @Nullable FrontEnd frontEnd) {
        this.settings = settings;
        this.node = node;
        this.out = out;
        this.frontEnd = frontEnd;
    }

    /**
     * Starts the node and blocks until it stops.
     *
     * @param reloader rereads the configuration; called on SIGHUP and after {@code node-agent config set}
     */
    public static ExitCode run(
            NodeSettings settings,
            Configuration configuration,
            Supplier<Configuration> reloader,
            Function<Configuration, NodeSettings> settingsOf,
            StartRepair repair,
            PrintWriter out)
            throws IOException, InterruptedException {
        return run(settings, configuration, reloader, settingsOf, repair, out, null);
    }

    /** Starts the node with another front end and blocks until it stops. The node logs all its messages. */
    public static ExitCode run(
            NodeSettings settings, Configuration configuration, Supplier<Configuration> reloader, FrontEnd frontEnd)
            throws IOException, InterruptedException {
        return run(
                settings,
                configuration,
                reloader,
                unchanged -> settings,
                frontEnd,
                new PrintWriter(Writer.nullWriter()),
                frontEnd);
    }

    private static ExitCode run(
            NodeSettings settings,
            Configuration configuration,
            Supplier<Configuration> reloader,
            Function<Configuration, NodeSettings> settingsOf,
            StartRepair repair,
            PrintWriter out,
            @Nullable FrontEnd frontEnd)
            throws IOException, InterruptedException {
        AgentLogging.setLevel(configuration);
        AgentLogging.setOrigin(settings.name(), "");
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        DataFolder folder = new DataFolder(settings.dataDirectory());
        AgentLogging.enableRotation(folder.log());
        DirectoryOwner.otherOwner(folder)
                .ifPresent(owner -> LOG.warn(
                        "the data directory {} is owned by user {}, who may be unable to open the files that this"
                                + " process writes",
                        folder.root(),
                        owner));
        LOG.info("memory profile={}", MemoryProfile.current());
        AgentLogging.startQueueing();
        Hosting hosting = new AgentHosting(settings, frontEnd == null);
        try {
            Node node = repair.start(() -> Node.start(settings, configuration, reloader, frontEnd, hosting));
            RunningNode running = new RunningNode(settings, node, out, frontEnd);
            HeapSizer.start(settings.electionTimeout());
            SighupHandler.on(() -> reload(running.node.configuration()));
            return running.run(() -> {
                Configuration current = reloader.get();
                return repair.start(() -> Node.start(settingsOf.apply(current), current, reloader, frontEnd, hosting));
            });
        } catch (CorruptNodeException e) {
            throw StopAdvice.corruption(folder, e);
        } catch (ClusterReplacedException e) {
            throw StopAdvice.replaced(folder, e);
        } finally {
            LogQueue.flush(); // the caller may print an error, which must be the last line
        }
    }

    private static void reload(RunningConfiguration configuration) {
        try {
            for (RunningConfiguration.Change change : configuration.reload()) {
                AuditLog.ofNode("SIGHUP", change.key() + ":" + change.value());
                LOG.atInfo()
                        .addKeyValue("setting", change.key())
                        .addKeyValue("value", change.value())
                        .log(
                                "setting {} changed to {} (from {}): {}",
                                change.key(),
                                change.value(),
                                change.origin(),
                                change.state() == RunningConfiguration.State.APPLIED ? "applied" : "needs a restart");
            }
            LOG.info("configuration reloaded");
        } catch (AgentException e) {
            LOG.error("cannot reload the configuration, so the node keeps its current settings: {}", e.getMessage());
        }
    }

    private ExitCode run(StartRepair.Starter starter) throws IOException, InterruptedException {
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopGracefully(stopped), "stop"));
        try {
            ExitCode result = serve();
            // A start can repair the Raft files, but the systemd unit does not restart a node after this exit code.
            if (result.equals(ExitCode.of(ErrorKind.CORRUPTION)) && frontEnd == null) {
                LOG.warn("node {} restarts once, to attempt a repair", settings.name());
                node.close();
                node = starter.start();
                result = serve();
            }
            if (result.equals(ExitCode.of(ErrorKind.CORRUPTION))) {
                LOG.error(
                        "the node's data is corrupt. {}",
                        StopAdvice.afterCorruption(new DataFolder(settings.dataDirectory())));
            }
            return result;
        } finally {
            stopped.countDown();
        }
    }

    private ExitCode serve() throws InterruptedException {
        CompletableFuture<?> ended = node.ended();
        try {
            if (awaitReady(ended)) {
                if (frontEnd == null) {
                    printReady();
                } else {
                    frontEnd.ready(node.store());
                }
            }
            ended.get();
            return ExitCode.OK;
        } catch (ExecutionException e) {
            // The store has stopped itself and rejects all requests, so the process only has to exit.
            if (e.getCause() instanceof RemovedFromClusterException removed) {
                LOG.error("node {} is stopping: {}", settings.name(), removed.getMessage());
            } else if (e.getCause() instanceof ClusterReplacedException replaced) {
                AgentException error = StopAdvice.replaced(new DataFolder(settings.dataDirectory()), replaced);
                LOG.error("node {} is stopping: {}", settings.name(), error.getMessage());
                return ExitCode.of(error.kind());
            } else if (e.getCause() instanceof AgentException error) {
                LOG.error("node {} is stopping: {}", settings.name(), error.getMessage());
            } else if (e.getCause() instanceof DiskFullException) {
                // the store has already logged a one-line error
                LOG.debug("node {} is stopping because the disk is full", settings.name(), e.getCause());
            } else {
                LOG.error("node {} is stopping after a fatal error", settings.name(), e.getCause());
            }
            return ExitCode.of(ErrorTranslator.kind(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private void stopGracefully(CountDownLatch stopped) {
        DaemonThreads.start("stop-deadline", this::haltAtDeadline);
        boolean requested = stopped.getCount() > 0; // false if the node has already stopped itself
        if (requested) {
            LOG.info("node {} is stopping", settings.name());
            node.store().handOver(LEADER_TRANSFER_TIMEOUT).join();
        }
        node.close();
        LogQueue.flush();
        if (requested && frontEnd != null) {
            frontEnd.stoppedOnRequest();
        }
    }

    /**
     * Ends the process if stopping hangs. That is as safe as a crash, because acknowledged writes are in the Raft log.
     */
    private void haltAtDeadline() {
        try {
            TimeUnit.SECONDS.sleep(STOP_TIMEOUT.toSeconds());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        LOG.error(
                "node {} did not stop within {} s and exits now; its next start replays the Raft log",
                settings.name(),
                STOP_TIMEOUT.toSeconds());
        LogQueue.flush();
        Runtime.getRuntime().halt(ErrorKind.INTERNAL_ERROR.number());
    }

    /**
     * Waits until a linearizable read succeeds on this node, printing a status message every ten seconds. Returns false
     * if the node stopped first.
     */
    private boolean awaitReady(CompletableFuture<?> ended) throws InterruptedException {
        long nextMessageNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        while (!ended.isDone()) {
            if (node.isReady(POLL_MILLIS * 50)) {
                return true;
            }
            if (System.nanoTime() > nextMessageNanos) {
                boolean hasLeader = node.store().recentReplication().leaderId() != 0;
                print(StartupMessage.of(
                        settings.name(), hasLeader, node.store().members().size(), snapshotProgress()));
                nextMessageNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return false;
    }

    private SnapshotProgress snapshotProgress() {
        try {
            return SnapshotProgress.in(new DataFolder(settings.dataDirectory()).staging());
        } catch (IOException e) {
            LOG.debug("cannot read the progress of the snapshot download", e);
            return new SnapshotProgress(0, 0);
        }
    }

    /** Prints a message to standard output, or logs it if the log format is JSON. */
    private void print(String message) {
        if (AgentLogging.isStructured() || frontEnd != null) {
            LOG.atInfo().log(message);
        } else {
            printLine(message);
        }
    }

    /** Prints a line in order with the log. The caller supervises the node, so it must not wait for the output. */
    private void printLine(String line) {
        LogQueue.add(line.length(), () -> {
            out.println(line);
            out.flush();
        });
    }

    private void printReady() {
        double seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1e3;
        ClusterStatus cluster = node.cluster();
        int members = cluster.members().size();
        int tolerated = cluster.faultTolerance();
        int voters = cluster.quorum().voters();
        int healthyVoters = cluster.quorum().healthy();
        String endpoint = settings.listenClient().isEmpty()
                ? ""
                : settings.listenClient().get(0).host() + ":" + node.server().port();
        String url = endpoint.isEmpty() ? "its Unix socket" : (settings.secured() ? "https://" : "http://") + endpoint;
        print(String.format(
                Locale.ROOT,
                "node %s is ready in %.1f s: etcd API on %s, data in %s, %d %s%s, tolerates %d %s",
                settings.name(),
                seconds,
                url,
                settings.dataDirectory(),
                members,
                members == 1 ? "member" : "members",
                healthyVoters == voters ? "" : " (" + healthyVoters + " of " + voters + " voters healthy)",
                tolerated,
                tolerated == 1 ? "failure" : "failures"));
        if (AgentLogging.isStructured()) {
            return;
        }
        if (!settings.secured() && !settings.arbiter()) {
            printLine("  try it:             etcdctl --endpoints=" + Step.quoted(endpoint) + " put greeting hello");
            printLine("  for Kubernetes:     kube-apiserver --etcd-servers=" + Step.quoted(url));
        }
        printLine("  stop it:            Ctrl-C");
    }
}
