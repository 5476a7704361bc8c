package io.quorlite.faults.cluster;

import io.quorlite.faults.Waiting;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The simulated hosts of one cluster. Each has its own address in a random loopback network and uses the default ports.
 * Closing the cluster kills all its processes and deletes its files. Not thread-safe.
 */
public final class AgentCluster implements AutoCloseable {
    private final Path folder;
    private final String network;
    private final Map<String, String> environment = new TreeMap<>();
    private final List<AgentNode> nodes = new ArrayList<>();

    private AgentCluster(Path folder, String network) {
        this.folder = folder;
        this.network = network;
    }

    static AgentCluster create() throws IOException, InterruptedException {
        Random random = new Random();
        return new AgentCluster(
                Files.createTempDirectory("cluster"),
                "127." + (10 + random.nextInt(200)) + "." + random.nextInt(250) + ".");
    }

    /**
     * Creates a healthy cluster of {@code size} members.
     *
     * @param init additional options of the {@code init} command
     */
    public static AgentCluster of(int size, String... init) throws Exception {
        AgentCluster cluster = create();
        try {
            cluster.node(1).init(init);
            for (int i = 2; i <= size; i++) {
                cluster.node(i).joinBy(cluster.node(1));
            }
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the host with this 1-based number, and creates an empty one if necessary. */
    public AgentNode node(int number) {
        while (nodes.size() < number) {
            int next = nodes.size() + 1;
            nodes.add(new AgentNode(folder, "n" + next, network + (10 + next), environment));
        }
        return nodes.get(number - 1);
    }

    AgentNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Adds a host with a given address. */
    AgentNode host(String name, String address) {
        AgentNode host = new AgentNode(folder, name, address, environment);
        nodes.add(host);
        return host;
    }

    List<AgentNode> nodes(int... numbers) {
        List<AgentNode> some = new ArrayList<>();
        for (int number : numbers) {
            some.add(node(number));
        }
        return some;
    }

    public List<AgentNode> nodes() {
        return List.copyOf(nodes);
    }

    /** Waits until a running node reports a running leader, and returns that leader. */
    public AgentNode leader() throws InterruptedException {
        AtomicReference<AgentNode> found = new AtomicReference<>();
        Waiting.until("a leader", Duration.ofSeconds(60), () -> {
            for (AgentNode node : nodes) {
                if (node.process().isPresent()) {
                    String name = node.leader();
                    if (!name.isEmpty() && node(name).process().isPresent()) {
                        found.set(node(name));
                        return true;
                    }
                }
            }
            return false;
        });
        return Objects.requireNonNull(found.get());
    }

    /** Waits until all nodes have the same hash. Concurrent writes can make this time out. */
    @SafetyVerdict
    void awaitSameHash() throws InterruptedException {
        Waiting.until("the same state on all nodes", Duration.ofSeconds(60), () -> {
            Set<Integer> hashes = new HashSet<>();
            for (AgentNode node : nodes) {
                hashes.add(node.hash());
            }
            return hashes.size() == 1;
        });
    }

    /** Returns the last lines of each node's log. */
    String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (AgentNode node : nodes) {
            all.append(node.log());
        }
        return all.toString();
    }

    public Path folder() {
        return folder;
    }

    @Override
    public void close() throws Exception {
        Exception failure = null;
        for (AgentNode node : nodes) {
            try {
                node.close();
            } catch (Exception e) {
                failure = e; // close the other nodes anyway
            }
        }
        // Kill nodes that have not yet written their pid file.
        List<ProcessHandle> left = ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").contains(folder + "/"))
                .toList();
        left.forEach(ProcessHandle::destroyForcibly);
        for (ProcessHandle process : left) {
            process.onExit().get(30, TimeUnit.SECONDS); // the process may write files until it exits
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
