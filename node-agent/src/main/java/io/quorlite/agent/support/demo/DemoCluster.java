package io.quorlite.agent.support.demo;

import io.quorlite.node.internal.admin.server.StatusPage;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A local three-node cluster whose processes and data are removed when this process exits. Thread-safe. */
public final class DemoCluster implements AutoCloseable {
    private static final int SIZE = 3;
    private static final Duration CALL = Duration.ofSeconds(5);
    private static final Duration LEADER_MAX = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 20;

    private final List<DemoNode> nodes;
    private final CleanupProcess cleanup;
    private volatile @Nullable DemoNode watched; // the node whose metrics the status page charts
    private boolean closed; // guarded by this

    private DemoCluster(List<DemoNode> nodes, CleanupProcess cleanup) {
        this.nodes = List.copyOf(nodes);
        this.cleanup = cleanup;
    }

    /** Starts all nodes without waiting for them to be ready. */
    public static DemoCluster start() throws IOException {
        List<Integer> ports = DemoPorts.find(2 * SIZE);
        List<String> members = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            members.add("n" + (i + 1) + "=" + DemoNode.HOST + ":" + ports.get(SIZE + i));
        }
        Path directory = Files.createTempDirectory("quorlite-demo-");
        List<DemoNode> nodes = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            nodes.add(new DemoNode("n" + (i + 1), ports.get(i), String.join(",", members), directory));
        }
        DemoCluster cluster = new DemoCluster(nodes, CleanupProcess.of(directory));
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "demo-end"));
        for (DemoNode node : nodes) {
            cluster.begin(node);
        }
        return cluster;
    }

    public List<DemoNode> nodes() {
        return nodes;
    }

    /** Waits until all running nodes serve requests. */
    public void awaitReady() throws IOException, InterruptedException {
        for (DemoNode node : nodes) {
            if (node.isAlive()) {
                node.awaitReady();
            }
        }
    }

    private synchronized void begin(DemoNode node) throws IOException {
        if (!closed) {
            Process process = node.start();
            updateCleanup();
            process.onExit().thenRun(this::updateCleanup); // never kill an exited node's PID, which the OS may reuse
        }
    }

    /** Restarts a killed node. The future completes once the node has caught up and serves requests. */
    public CompletableFuture<Void> restart(DemoNode node) {
        return CompletableFuture.runAsync(() -> {
            try {
                begin(node);
                node.awaitReady();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new CompletionException(e);
            }
        });
    }

    /** Kills a node with SIGKILL. */
    public void kill(DemoNode node) throws InterruptedException {
        node.kill();
    }

    private synchronized void updateCleanup() {
        if (!closed) {
            cleanup.setProcesses(
                    nodes.stream().flatMap(node -> node.running().stream()).toList());
        }
    }

    /** Returns the leader, waiting for an election if necessary. */
    public DemoNode awaitLeader() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + LEADER_MAX.toNanos();
        while (System.nanoTime() < deadlineNanos) {
            Optional<DemoNode> leader = leader();
            if (leader.isPresent()) {
                return leader.get();
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new AgentException(
                ErrorKind.NO_LEADER,
                "No leader was elected within " + LEADER_MAX.toSeconds() + " s. This machine may be overloaded.");
    }

    /** Returns the leader according to a running node, or empty during an election. */
    public Optional<DemoNode> leader() {
        for (DemoNode node : nodes) {
            if (node.isAlive()) {
                try {
                    String id = node.admin().nodeStatus(CALL).leaderId();
                    return nodes.stream()
                            .filter(one -> one.isAlive() && one.id().equals(id))
                            .findFirst();
                } catch (AgentException e) {
                    continue; // the node is starting or stopping; try the next
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Forwards a GET request of the demo's web status page to a node's admin API, and returns the response. The cluster
     * status comes from the leader. All other requests, such as those for chart data, go to one fixed node for as long
     * as it runs.
     *
     * @throws AgentException if the node does not respond
     */
    public String respond(String path) {
        DemoNode node = path.equals(StatusPage.STATUS) ? leader().orElseGet(this::watched) : watched();
        return node.admin().call("GET", path, null, CALL);
    }

    private DemoNode watched() {
        DemoNode last = watched;
        if (last == null || !last.isAlive()) {
            last = nodes.stream().filter(DemoNode::isAlive).findFirst().orElse(nodes.get(0));
            watched = last;
        }
        return last;
    }

    /** Kills all nodes and deletes their data. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        cleanup.close();
    }
}
