package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.KeyPresses;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.observe.page.PageServer;
import io.quorlite.agent.support.demo.DemoCluster;
import io.quorlite.agent.support.demo.DemoNode;
import io.quorlite.agent.support.demo.DemoWorkload;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code demo}: runs a temporary three-node cluster under write load, whose leader the user can kill. */
@Command(name = "demo")
public final class DemoCommand extends AgentCommand {
    private static final char KILL = 'k';
    private static final char RESTART = 'b';
    private static final long POLL_MILLIS = 1_000;
    private static final long WAIT_SECONDS = 180;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            description = "Run automatically for this duration, such as 30s. The leader is killed after one third"
                    + " of the time and restarted after two thirds.")
    @Nullable String time;

    private record Cue(long atNanos, char key) {}

    @Override
    public ExitCode execute() throws Exception {
        Duration limit = time == null ? null : DurationText.parse("--for", time, "s");
        if (limit == null && !Terminal.isInteractive()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_TERMINAL",
                    "The interactive demo requires a terminal.",
                    Advice.of("To run it automatically: ", Step.of("demo", "--for 30s")));
        }
        ProgressLines progress = new ProgressLines(this);
        long startNanos = System.nanoTime();
        try (DemoCluster cluster = DemoCluster.start()) {
            progress.inProgress("start", "three nodes are starting", 0, 3);
            cluster.awaitReady();
            progress.done("three nodes run", "3 nodes started", "after " + seconds(startNanos));
            try (PageServer page = PageServer.start(0, cluster::respond);
                    DemoWorkload writes = DemoWorkload.begin(cluster.nodes())) {
                progress.done("see them", "status page", page.address());
                progress.done(
                        "ask them",
                        "read the keys",
                        "etcdctl --endpoints=" + Step.quoted(endpoints(cluster)) + " get --prefix "
                                + DemoWorkload.prefix());
                new Play(cluster, writes, progress).run(limit);
            }
        }
        progress.done("all gone", "cleaned up", "all demo processes and files were removed");
        return ExitCode.OK;
    }

    private static String endpoints(DemoCluster cluster) {
        return cluster.nodes().stream().map(DemoNode::endpoint).collect(Collectors.joining(","));
    }

    private static String seconds(long startNanos) {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - startNanos) / 1e9);
    }

    /**
     * The interactive phase of the demo: kills the leader or restarts a node on a key press, while the write workload
     * runs.
     */
    private static final class Play {
        private final DemoCluster cluster;
        private final DemoWorkload writes;
        private final ProgressLines progress;

        Play(DemoCluster cluster, DemoWorkload writes, ProgressLines progress) {
            this.cluster = cluster;
            this.writes = writes;
            this.progress = progress;
        }

        /**
         * Handles key presses until the demo ends, then verifies that no acknowledged write was lost.
         *
         * @param limit the duration of an automatic run, or null to run until the user quits
         */
        void run(@Nullable Duration limit) throws InterruptedException {
            try (KeyPresses keys = Terminal.isInteractive() ? KeyPresses.ofTerminal() : KeyPresses.NONE) {
                if (Terminal.isInteractive()) {
                    progress.say("  press k to kill the leader, b to bring it back, q to quit");
                }
                Deque<Cue> cues = limit == null ? new ArrayDeque<>() : cues(limit);
                char key;
                do {
                    key = next(keys, cues);
                    switch (key) {
                        case KILL -> killLeader();
                        case RESTART -> restartNode();
                        default -> {} // ignore other keys
                    }
                } while (key != KeyPresses.END);
            }
            verifyWrites();
        }

        private static Deque<Cue> cues(Duration limit) {
            long now = System.nanoTime();
            long third = limit.toNanos() / 3;
            return new ArrayDeque<>(List.of(
                    new Cue(now + third, KILL),
                    new Cue(now + 2 * third, RESTART),
                    new Cue(now + 3 * third, KeyPresses.END)));
        }

        /**
         * Returns the next key press, from the user or from the scheduled {@code cues} of an automatic run. Shows the
         * cluster's state while waiting.
         */
        private char next(KeyPresses keys, Deque<Cue> cues) throws InterruptedException {
            while (true) {
                Cue cue = cues.peek();
                long leftMillis =
                        cue == null ? POLL_MILLIS : TimeUnit.NANOSECONDS.toMillis(cue.atNanos() - System.nanoTime());
                if (leftMillis <= 0) {
                    return cues.remove().key();
                }
                show();
                Character pressed = keys.await(Math.min(leftMillis, POLL_MILLIS));
                if (pressed != null) {
                    return pressed;
                }
            }
        }

        private void show() {
            String leader = cluster.leader().map(DemoNode::name).orElse("");
            String nodes = cluster.nodes().stream()
                    .map(node -> node.name() + state(node, leader))
                    .collect(Collectors.joining(", "));
            DemoWorkload.Stats stats = writes.stats();
            String text = String.format(
                    Locale.ROOT,
                    "%s; %.0f writes/s, %.1f ms each, %,d total",
                    nodes,
                    stats.perSecond(),
                    stats.millis(),
                    stats.total());
            progress.inProgress("writes", text, stats.total(), 0);
        }

        private static String state(DemoNode node, String leader) {
            if (!node.isAlive()) {
                return " is down";
            }
            return node.isStarting() ? " is starting" : node.name().equals(leader) ? " is the leader" : "";
        }

        private Optional<DemoNode> down() {
            return cluster.nodes().stream().filter(node -> !node.isAlive()).findFirst();
        }

        private void killLeader() throws InterruptedException {
            Optional<DemoNode> down = down();
            if (down.isPresent()) {
                progress.say(
                        "  " + down.get().name()
                                + " is already down, and a quorum needs two of the three nodes: press b to bring it back first");
                return;
            }
            DemoNode leader = cluster.awaitLeader();
            long killedNanos = System.nanoTime();
            cluster.kill(leader);
            CompletableFuture<Long> next = writes.next();
            progress.done(leader.name() + " is killed", "it was the leader");
            long millis = TimeUnit.NANOSECONDS.toMillis(watch(next) - killedNanos);
            progress.done(cluster.awaitLeader().name() + " leads", "writes resumed after " + millis + " ms");
            verifyWrites();
        }

        /** Waits for {@code event}, showing the cluster's state meanwhile. */
        private <T> T watch(CompletableFuture<T> event) throws InterruptedException {
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
            while (System.nanoTime() < deadlineNanos) {
                try {
                    return event.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    show();
                } catch (ExecutionException e) {
                    throw ErrorTranslator.toAgentException(Objects.requireNonNullElse(e.getCause(), e));
                }
            }
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "The demo cluster did not recover within " + WAIT_SECONDS + " s. This machine may be overloaded.");
        }

        private void restartNode() throws InterruptedException {
            Optional<DemoNode> down = down();
            if (down.isEmpty()) {
                progress.say("  all three nodes are running: press k to kill the leader first");
                return;
            }
            long startNanos = System.nanoTime();
            watch(cluster.restart(down.get()));
            progress.done(down.get().name() + " is back", "restarted and caught up in " + seconds(startNanos));
        }

        /** Verifies that the acknowledged writes can be read back. */
        private void verifyWrites() throws InterruptedException {
            DemoWorkload.ReadBack found = writes.readBack(cluster.nodes().indexOf(cluster.awaitLeader()));
            if (found.lost() > 0) {
                throw new AgentException(
                        ErrorKind.CORRUPTION,
                        String.format(
                                Locale.ROOT,
                                "%,d of %,d acknowledged writes were lost. This is a bug; please report it.",
                                found.lost(),
                                found.checked()));
            }
            progress.done(
                    "no write lost",
                    String.format(Locale.ROOT, "%,d acknowledged writes were read back", found.checked()));
        }
    }
}
