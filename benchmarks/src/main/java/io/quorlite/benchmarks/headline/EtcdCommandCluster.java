package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.benchmarks.servers.ServerUsage;
import io.quorlite.testing.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster that is configured with etcd's flags. The program is etcd or Quorlite's {@code etcd} command, so both
 * systems get the same addresses, certificates and membership procedure. Not thread-safe.
 */
final class EtcdCommandCluster implements TlsCluster {
    /** Large enough for the scale scenario, including the overhead of the database file. */
    private static final long QUOTA_BYTES = 32L << 30;

    /**
     * The simulated slowness of the nodes' hardware.
     *
     * @param network the delay of peer traffic in each direction
     * @param fsync the time added to each fsync and fdatasync
     */
    record Delays(Duration network, Duration fsync) {
        static final Delays NONE = new Delays(Duration.ZERO, Duration.ZERO);
        static final Delays EDGE = new Delays(Duration.ofMillis(2), Duration.ofMillis(5));

        List<String> tracer() {
            return fsync.isZero() ? List.of() : ServerProcess.delayingSyncs(fsync);
        }
    }

    private record NodePorts(String name, int client, int peer, int advertisedPeer) {}

    private final Path program;
    private final Path directory;
    private final int size;
    private final Duration networkDelay;
    private final Path data;
    private final List<String> tracer;
    private final List<String> flags;
    private final List<NodePorts> nodes = new ArrayList<>();
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();

    EtcdCommandCluster(Path program, Path directory, int size, Delays delays) {
        this(program, directory, size, delays.network(), directory, delays.tracer(), List.of());
    }

    private EtcdCommandCluster(
            Path program,
            Path directory,
            int size,
            Duration networkDelay,
            Path data,
            List<String> tracer,
            List<String> flags) {
        this.program = program;
        this.directory = directory.toAbsolutePath();
        this.size = size;
        this.networkDelay = networkDelay;
        this.data = data.toAbsolutePath();
        this.tracer = tracer;
        this.flags = flags;
    }

    /** Returns one node with additional {@code flags}, whose data directory is on {@code disk}. */
    static EtcdCommandCluster singleNode(Path program, Path directory, MeteredDisk disk, String... flags) {
        return new EtcdCommandCluster(program, directory, 1, Duration.ZERO, disk.path(), disk.tracer(), List.of(flags));
    }

    @Override
    public void start() throws IOException, InterruptedException {
        BenchmarkPki.create(pki());
        while (nodes.size() < size) {
            nodes.add(nextNode());
        }
        var unused = startStoppedNodes("new");
    }

    /** Kills all nodes, and returns the time from their restart until each has served a linearizable read. */
    Duration crashAndRestart() throws IOException, InterruptedException {
        killAll();
        return startStoppedNodes("existing");
    }

    /** Adds a member, and returns the time from the start of its node until the node has served a linearizable read. */
    Duration addNode() throws IOException, InterruptedException {
        NodePorts joining = nextNode();
        endpoint(0).addMember(url(joining.advertisedPeer()));
        nodes.add(joining);
        return startStoppedNodes("existing");
    }

    private NodePorts nextNode() throws IOException, InterruptedException {
        int peer = Scratch.freePort();
        int advertised = peer;
        if (!networkDelay.isZero()) {
            TcpProxy proxy = TcpProxy.delaying(peer, networkDelay);
            proxies.add(proxy);
            advertised = proxy.port();
        }
        return new NodePorts("n" + (nodes.size() + 1), Scratch.freePort(), peer, advertised);
    }

    private Duration startStoppedNodes(String clusterState) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        int first = processes.size();
        for (NodePorts node : nodes.subList(first, nodes.size())) {
            List<String> command = new ArrayList<>(tracer);
            command.addAll(command(node, clusterState));
            processes.add(ServerProcess.start(command, directory.resolve(node.name() + ".log"), !tracer.isEmpty()));
        }
        for (int i = first; i < nodes.size(); i++) {
            if (first == 0) {
                endpoint(i).awaitRead();
            } else {
                endpoint(i).awaitJoin(endpoint(0));
            }
        }
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private List<String> command(NodePorts node, String clusterState) {
        List<String> peers = nodes.stream()
                .map(peer -> peer.name() + "=" + url(peer.advertisedPeer()))
                .toList();
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--name=" + node.name(),
                "--data-dir=" + data.resolve(node.name()),
                "--listen-client-urls=" + url(node.client()),
                "--advertise-client-urls=" + url(node.client()),
                "--listen-peer-urls=" + url(node.peer()),
                "--initial-advertise-peer-urls=" + url(node.advertisedPeer()),
                "--initial-cluster=" + String.join(",", peers),
                "--initial-cluster-state=" + clusterState,
                "--quota-backend-bytes=" + QUOTA_BYTES,
                "--log-level=warn"));
        for (String prefix : List.of("--", "--peer-")) {
            command.addAll(List.of(
                    prefix + "client-cert-auth",
                    prefix + "trusted-ca-file=" + pki().resolve("ca.crt"),
                    prefix + "cert-file=" + pki().resolve("client.crt"),
                    prefix + "key-file=" + pki().resolve("client.key")));
        }
        command.addAll(flags);
        return command;
    }

    /** Returns the size of the first node's key-value database file. */
    long databaseBytes() throws IOException {
        return Files.size(firstNodePath("db/quorlite.db", "member/snap/db"));
    }

    /** Returns the size of the files of the first node's Raft log. */
    long logBytes() throws IOException {
        try (Stream<Path> files = Files.list(firstNodePath("raft/log", "member/wal"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private Path firstNodePath(String ours, String etcd) {
        Path node = data.resolve(nodes.get(0).name());
        return node.resolve(Files.exists(node.resolve(ours)) ? ours : etcd);
    }

    private EtcdEndpoint endpoint(int node) {
        return new EtcdEndpoint(processes.get(node), nodes.get(node).client(), pki());
    }

    private static String url(int port) {
        return "https://127.0.0.1:" + port;
    }

    @Override
    public List<String> endpoints() {
        return nodes.stream().map(node -> url(node.client())).toList();
    }

    @Override
    public Path pki() {
        return directory.resolve("pki");
    }

    @Override
    public List<ServerUsage> usage() {
        return processes.stream().map(ServerProcess::usage).toList();
    }

    private void killAll() {
        processes.forEach(ServerProcess::kill);
        processes.clear();
    }

    @Override
    public void close() throws IOException {
        killAll();
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
        Scratch.remove(directory);
    }
}
