package io.quorlite.faults.cluster;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.NodeProcess;
import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates a cluster and changes its membership with the operator's commands ({@code init}, {@code add-node},
 * {@code join}). Nodes that these commands start in the background are stopped and restarted as child processes of the
 * harness. Each node has its own loopback address, uses the default ports, and uses TLS. Not thread-safe.
 */
public final class MembershipCommands {
    private static final Duration JOIN_LIMIT = Duration.ofSeconds(60);
    private static final int PAUSE_MILLIS = 500;
    /** The exit code with which {@code node-agent} reports that a command's outcome is unknown. */
    private static final int OUTCOME_UNKNOWN = 8;

    private static final int REMOVALS_MAX = 10;

    private final Path launcher;
    private final Path logs;
    private final List<NodeProcess> nodes;
    private final String network;
    private final boolean arbiter;
    private final boolean[] joined;
    private final @Nullable String[] tokens; // the tokens of unfinished joins
    private int joins;

    /**
     * Creates the command runner for the given nodes.
     *
     * @param nodes stopped nodes with empty data directories
     * @param arbiter whether the last node joins as an arbiter
     */
    MembershipCommands(Path launcher, Path logs, List<NodeProcess> nodes, String network, boolean arbiter) {
        this.launcher = launcher;
        this.logs = logs;
        this.nodes = nodes;
        this.network = network;
        this.arbiter = arbiter;
        this.joined = new boolean[nodes.size()];
        this.tokens = new String[nodes.size()];
    }

    /** Returns a random loopback network prefix. */
    static String randomNetwork() {
        Random random = new Random();
        return "127." + (10 + random.nextInt(200)) + "." + random.nextInt(250) + ".";
    }

    /** Returns the address of the node with this index in {@code network}. */
    static String address(String network, int node) {
        return network + (11 + node);
    }

    /** Returns whether the harness considers this node a member. */
    public boolean isMember(int node) {
        return joined[node];
    }

    /** Creates the cluster and leaves its nodes running. */
    void bootstrap() throws IOException, InterruptedException {
        retryUntilJoined(0, JOIN_LIMIT, () -> {
            empty(nodes.get(0).dataDirectory());
            require(run("init", "--name", name(0), "--advertise", address(network, 0), "--data-dir", directory(0)));
        });
        for (int node = 1; node < nodes.size(); node++) {
            rejoin(node);
        }
    }

    /**
     * Removes {@code node} from the cluster by running {@code remove-node} on another member. Returns false if the
     * removal is rejected, for example because it would endanger the quorum.
     */
    public boolean remove(int node) throws IOException, InterruptedException {
        for (int other = 0; other < nodes.size(); other++) {
            boolean usable = other != node && joined[other] && nodes.get(other).isAlive();
            if (usable && removedBy(other, node)) {
                joined[node] = false;
                nodes.get(node).kill(); // it would exit on its own, but its data is no longer needed
                return true;
            }
        }
        return false;
    }

    /**
     * Runs {@code remove-node} on a member, and retries while the outcome is unknown. Returns whether the node was
     * removed.
     */
    private boolean removedBy(int member, int node) throws IOException, InterruptedException {
        CommandResult removal = runOn(member, "remove-node", name(node), "--yes");
        for (int again = 0; removal.exitCode() == OUTCOME_UNKNOWN && again < REMOVALS_MAX; again++) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            removal = runOn(member, "remove-node", name(node), "--yes");
            if (removal.err().contains("There is no member")) {
                return true;
            }
        }
        return removal.exitCode() == 0;
    }

    /**
     * Runs {@code promote}, {@code demote} or {@code move-leader} for a node, and returns whether the command
     * succeeded.
     */
    public boolean runFor(String command, int node, String... options) throws IOException, InterruptedException {
        for (int other = 0; other < nodes.size(); other++) {
            if (joined[other] && nodes.get(other).isAlive()) {
                List<String> arguments = new ArrayList<>(List.of(command, name(node), "--yes"));
                arguments.addAll(List.of(options));
                return onMember(other, arguments.toArray(String[]::new));
            }
        }
        return false;
    }

    /**
     * Joins a removed node to the cluster again. The node starts with an empty data directory and therefore needs a
     * snapshot.
     *
     * @throws AssertionError if the join does not succeed within a minute
     */
    void rejoin(int node) throws IOException, InterruptedException {
        rejoin(node, JOIN_LIMIT);
    }

    /** Rejoins a removed node, retrying for {@code limit}. Makes at least one attempt. */
    void rejoin(int node, Duration limit) throws IOException, InterruptedException {
        retryUntilJoined(node, limit, () -> join(node, anyMemberBut(node)));
    }

    private int anyMemberBut(int node) {
        for (int other = 0; other < nodes.size(); other++) {
            if (other != node && joined[other] && nodes.get(other).isAlive()) {
                return other;
            }
        }
        throw new AssertionError(name(node) + " cannot join, because no other member is running");
    }

    /**
     * Joins {@code node} to the cluster with a token from member {@code by}. An unfinished join is resumed with its
     * original token, because the cluster has already reserved the node's membership.
     */
    private void join(int node, int by) throws IOException, InterruptedException {
        String token = tokens[node];
        if (token == null) {
            empty(nodes.get(node).dataDirectory());
            CommandResult made = run("add-node", "-o", "quiet", "--data-dir", directory(by));
            require(made);
            token = made.out().strip();
            tokens[node] = token;
        }
        List<String> arguments = new ArrayList<>(List.of(
                "join",
                token,
                "--name",
                name(node),
                "--advertise",
                address(network, node),
                "--data-dir",
                directory(node)));
        if (arbiter && node == nodes.size() - 1) {
            arguments.addAll(List.of("--role", "arbiter"));
        }
        require(run(arguments.toArray(String[]::new)));
        tokens[node] = null;
    }

    /**
     * Retries an {@code init} or {@code join} until {@code limit}, then restarts the node as a child process of the
     * harness.
     */
    private void retryUntilJoined(int node, Duration limit, Attempt attempt) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!joined[node]) {
            try {
                attempt.run();
                joined[node] = true;
            } catch (AssertionError e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            } finally {
                run("stop", "--data-dir", directory(node));
            }
        }
        Path log = nodes.get(node).dataDirectory().resolve("node.log");
        if (Files.exists(log)) {
            Files.copy(log, logs.resolve(name(node) + "-join-" + ++joins + ".log"));
        }
        nodes.get(node).start();
    }

    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    private boolean onMember(int member, String... arguments) throws IOException, InterruptedException {
        return runOn(member, arguments).exitCode() == 0;
    }

    private CommandResult runOn(int member, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data-dir", directory(member), "--timeout", "10s"));
        return run(all.toArray(String[]::new));
    }

    private CommandResult run(String... arguments) throws IOException, InterruptedException {
        return CommandResult.run(launcher, Files.createDirectories(logs.resolve("commands")), arguments);
    }

    private static void require(CommandResult done) {
        if (done.exitCode() != 0) {
            throw new AssertionError(done.all());
        }
    }

    /** Kills any nodes that the commands left running in the background. */
    void killBackground() throws IOException {
        for (NodeProcess node : nodes) {
            Path pid = node.dataDirectory().resolve("run").resolve("pid");
            if (Files.exists(pid) && !Files.readString(pid).isBlank()) {
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .filter(process -> process.info()
                                .commandLine()
                                .orElse("")
                                .contains(node.dataDirectory().toString()))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static void empty(Path folder) throws IOException {
        if (Files.exists(folder)) {
            FileTrees.delete(folder);
        }
    }

    private String directory(int node) {
        return nodes.get(node).dataDirectory().toString();
    }

    private static String name(int node) {
        return FaultCluster.name(node);
    }
}
