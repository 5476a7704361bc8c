package io.quorlite.faults.cluster;

import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.NodeProcess;
import io.quorlite.faults.Waiting;
import io.quorlite.faults.client.ClientKeys;
import io.quorlite.faults.client.NodeClient;
import io.quorlite.faults.client.Worker;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of node processes with fault injection for links, disks and clocks. Client threads and the nemesis (the
 * fault injector) use it concurrently; only the nemesis starts and stops nodes.
 */
public final class FaultCluster implements Worker.Cluster, AutoCloseable {
    private static final Duration STATUS_DEADLINE = Duration.ofSeconds(1);
    private static final long DISK_BYTES = 256L << 20;
    /**
     * The size of a node's file system in a cluster that is created with {@code init} and {@code join}. Those commands
     * require more free space than a file system of the usual size, {@code DISK_BYTES}, has.
     */
    private static final long JOINING_DISK_BYTES = 384L << 20;

    private static final int CLIENT_PORT = 2379;

    /**
     * The configuration of a cluster.
     *
     * @param launcher the {@code node-agent} launcher
     * @param folder the run's folder, for the nodes' {@code logs} and their {@code data} or disk images
     * @param disks whether each node gets its own file system
     * @param clocks whether each node gets its own wall clock
     * @param rate the maximum calls per second of all workers together
     * @param joining whether the cluster is created with {@code init} and {@code join}, which allows membership
     *     changes; it then uses TLS, so link faults are unavailable
     * @param arbiter whether the last node is an arbiter with the small profile
     * @param javaOptions additional JVM options by node index; empty for none
     */
    public record Plan(
            Path launcher,
            Path folder,
            int nodes,
            List<String> options,
            boolean disks,
            boolean clocks,
            int rate,
            boolean joining,
            boolean arbiter,
            List<String> javaOptions) {
        public Plan {
            options = List.copyOf(options);
            javaOptions = List.copyOf(javaOptions);
        }
    }

    private final Plan plan;
    private final @Nullable PeerNetwork network;
    private final @Nullable MembershipCommands joining;
    private final Path dataParent;
    private final Path wallClocks;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<NodeClient> clients = new ArrayList<>();
    private final List<@Nullable LoopDisk> disks = new ArrayList<>();
    private final List<WallClock> clocks = new ArrayList<>();
    private final RateLimiter rateLimiter;
    private final Thread shutdownHook = new Thread(this::stopAll, "stop-cluster");

    public FaultCluster(Plan plan) throws IOException, InterruptedException {
        this.plan = plan;
        this.rateLimiter = new RateLimiter(plan.rate());
        wallClocks = plan.clocks() ? WallClock.compile(plan.folder()) : plan.folder();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        dataParent = temporaryHome();
        if (plan.joining()) {
            network = null;
            String addresses = MembershipCommands.randomNetwork();
            for (int i = 0; i < plan.nodes(); i++) {
                NodeProcess node = add(plan.options());
                ClientKeys keys = new ClientKeys(node.dataDirectory().resolve("pki"));
                clients.add(new NodeClient(name(i), MembershipCommands.address(addresses, i), CLIENT_PORT, keys));
            }
            joining = new MembershipCommands(
                    plan.launcher(), plan.folder().resolve("logs"), nodes, addresses, plan.arbiter());
        } else {
            joining = null;
            network = staticMembers();
        }
    }

    /** Creates nodes with a static member list, connected in plaintext through a {@link PeerNetwork}. */
    private PeerNetwork staticMembers() throws IOException, InterruptedException {
        List<Integer> clientPorts = FreePorts.draw(plan.nodes());
        List<Integer> peerPorts = FreePorts.draw(plan.nodes());
        PeerNetwork links = new PeerNetwork(peerPorts);
        List<String> members = IntStream.range(0, plan.nodes())
                .mapToObj(i -> name(i) + "=127.0.0.1:" + links.port(i))
                .toList();
        for (int i = 0; i < plan.nodes(); i++) {
            List<String> options = new ArrayList<>(List.of(
                    "--listen-client", "127.0.0.1:" + clientPorts.get(i),
                    "--listen-peer", "127.0.0.1:" + peerPorts.get(i),
                    "--initial-cluster", String.join(",", members)));
            options.addAll(plan.options());
            add(options);
            clients.add(new NodeClient(name(i), "127.0.0.1", clientPorts.get(i)));
        }
        return links;
    }

    private NodeProcess add(List<String> options) throws IOException, InterruptedException {
        int i = nodes.size();
        NodeProcess node =
                new NodeProcess(name(i), plan.launcher(), plan.folder().resolve("logs"), options);
        nodes.add(node);
        LoopDisk disk = plan.disks() ? disk(i) : null;
        disks.add(disk);
        node.keepDataIn(disk == null ? dataParent : disk.path());
        if (i < plan.javaOptions().size()) {
            node.setEnvironment("NODE_AGENT_JAVA_OPTIONS", plan.javaOptions().get(i));
        }
        if (plan.arbiter() && i == plan.nodes() - 1) {
            node.setEnvironment("NODE_AGENT_ROLE", "arbiter");
            node.setEnvironment("NODE_AGENT_PROFILE", "small");
        }
        if (plan.clocks()) {
            WallClock clock = new WallClock(wallClocks, plan.folder().resolve(name(i) + ".clock"));
            clock.environment().forEach(node::setEnvironment);
            clocks.add(clock);
        }
        return node;
    }

    /**
     * Creates a temporary directory for the nodes' data directories, and links to it from the run's output folder. The
     * output folder's own path is too long for the nodes' Unix sockets.
     */
    private Path temporaryHome() throws IOException {
        Path made = Files.createTempDirectory("faults");
        Files.createSymbolicLink(plan.folder().resolve("data"), made);
        return made;
    }

    /** Kills all nodes and unmounts their file systems. Also runs as a shutdown hook, for example after Ctrl-C. */
    private void stopAll() {
        try {
            for (NodeProcess node : nodes) {
                node.kill(); // also works on a paused process
            }
            if (joining != null) {
                joining.killBackground();
            }
            for (LoopDisk disk : disks) {
                if (disk != null) {
                    disk.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public static String name(int node) {
        return "n" + (node + 1);
    }

    @Override
    public int size() {
        return nodes.size();
    }

    @Override
    public NodeClient client(int node) {
        return clients.get(node);
    }

    @Override
    public void awaitPermit() throws InterruptedException {
        rateLimiter.await();
    }

    public NodeProcess node(int node) {
        return nodes.get(node);
    }

    /**
     * Returns the proxied links between members.
     *
     * @throws IllegalStateException if the members use TLS
     */
    public PeerNetwork network() {
        if (network == null) {
            throw new IllegalStateException("link faults are unavailable, because the members use TLS");
        }
        return network;
    }

    /**
     * Returns the commands for membership changes.
     *
     * @throws IllegalStateException if the membership is static
     */
    public MembershipCommands joining() {
        if (joining == null) {
            throw new IllegalStateException(
                    "cannot change the membership of a cluster that was started with --initial-cluster");
        }
        return joining;
    }

    /** Runs a {@code node-agent} command against the admin socket of a node. The command fails if that node is down. */
    public CommandResult command(int node, List<String> arguments) throws InterruptedException {
        Path directory = nodes.get(node).dataDirectory();
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(
                "--data-dir",
                directory.toString(),
                "--endpoint",
                "unix://" + directory.resolve("run/admin.sock"),
                "--timeout",
                "10s"));
        try {
            return CommandResult.run(
                    plan.launcher(),
                    Files.createDirectories(plan.folder().resolve("logs/commands")),
                    all.toArray(String[]::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path folder() {
        return plan.folder();
    }

    /** Returns the node's own file system. The cluster's {@link Plan} must have {@code disks} set. */
    public LoopDisk disk(int node, String purpose) {
        LoopDisk disk = disks.get(node);
        if (disk == null) {
            throw new IllegalStateException(
                    "cannot simulate " + purpose + ": the nodes do not have their own file systems");
        }
        return disk;
    }

    /** Returns the node's adjustable wall clock. The cluster's {@link Plan} must have {@code clocks} set. */
    public WallClock clock(int node) {
        return clocks.get(node);
    }

    /** Starts all stopped nodes. The first call creates the cluster; later calls also rejoin removed members. */
    public void startAll() throws IOException, InterruptedException {
        if (joining != null && !joining.isMember(0) && !joining.isMember(1)) {
            joining.bootstrap();
        }
        for (NodeProcess node : nodes) {
            start(nodes.indexOf(node));
        }
    }

    /** Starts the node if it is stopped, or rejoins it if it was removed. */
    public void start(int node) throws IOException, InterruptedException {
        if (joining != null && !joining.isMember(node)) {
            joining.rejoin(node);
        } else if (!nodes.get(node).isAlive()) {
            nodes.get(node).start();
        }
    }

    /** Makes one attempt to rejoin a removed member, and returns whether it succeeded. */
    public boolean tryRejoin(int node) throws IOException, InterruptedException {
        try {
            joining().rejoin(node, Duration.ZERO);
        } catch (AssertionError e) {
            return false;
        }
        return true;
    }

    /** Returns a node's status, or null if it does not respond. */
    public @Nullable StatusResponse status(int node) {
        try {
            return clients.get(node).status(STATUS_DEADLINE);
        } catch (StatusRuntimeException e) {
            return null;
        }
    }

    /** Returns the index of the node that claims leadership in the highest term, or -1 if no node does. */
    public int leader() {
        int leader = -1;
        long term = 0;
        for (int i = 0; i < nodes.size(); i++) {
            StatusResponse status = nodes.get(i).isAlive() ? status(i) : null;
            if (status != null
                    && status.getLeader() == status.getHeader().getMemberId()
                    && status.getRaftTerm() > term) {
                leader = i;
                term = status.getRaftTerm();
            }
        }
        return leader;
    }

    /** Waits for a leader and returns its index, or -1 after the timeout. */
    public int awaitLeader(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        int leader = leader();
        while (leader < 0 && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(50);
            leader = leader();
        }
        return leader;
    }

    /** Waits at most {@code limit} until every running node responds and knows a leader. */
    public void awaitRecovery(Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (System.nanoTime() < deadline && !isRecovered()) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private boolean isRecovered() {
        for (int i = 0; i < nodes.size(); i++) {
            StatusResponse status = nodes.get(i).isAlive() ? status(i) : null;
            if (nodes.get(i).isAlive() && (status == null || status.getLeader() == 0)) {
                return false;
            }
        }
        return true;
    }

    /** Waits until {@code members} know a leader and have applied the leader's current commit index. */
    public void awaitHealth(List<Integer> members, Duration limit) throws InterruptedException {
        int leader = awaitLeader(limit); // query once: the leader may change at any time
        if (leader < 0) {
            throw new AssertionError("timed out after " + limit.toSeconds() + " s waiting for a leader");
        }
        StatusResponse leading = status(leader);
        long goal = leading == null ? 0 : leading.getRaftIndex();
        for (int member : members) {
            Waiting.until(name(member) + " to apply log index " + goal, limit, () -> {
                StatusResponse status = status(member);
                return status != null && status.getLeader() != 0 && status.getRaftAppliedIndex() >= goal;
            });
        }
    }

    private LoopDisk disk(int node) throws IOException, InterruptedException {
        return new LoopDisk(
                plan.folder().resolve(name(node) + ".img"),
                dataParent.resolve("disk-" + name(node)),
                plan.joining() ? JOINING_DISK_BYTES : DISK_BYTES);
    }

    @Override
    public void close() throws IOException {
        clients.forEach(NodeClient::close);
        if (network != null) {
            network.close();
        }
        stopAll();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
