package io.quorlite.benchmarks.servers;

import io.quorlite.testing.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Quorlite or etcd cluster under test. Each member is a process with its own directory on the same disk. */
public final class ServerGroup implements AutoCloseable {
    /** The server implementation. */
    public enum Kind {
        QUORLITE,
        /** etcd, or kine in the scenario that compares with kine. */
        ETCD
    }

    private final Kind kind;
    private final Path program;
    private final Path directory;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<ServerProcess> members = new ArrayList<>();
    private final List<String> tracer;

    /**
     * Creates a cluster without starting it.
     *
     * @param program the server's executable or launcher
     * @param tracer a wrapper command, such as strace, that runs each member as its child; empty for none
     */
    public ServerGroup(Kind kind, Path program, Path directory, int nodes, List<String> tracer) throws IOException {
        this.kind = kind;
        this.program = program;
        this.directory = directory;
        this.tracer = tracer;
        for (int i = 0; i < nodes; i++) {
            clientPorts.add(Scratch.freePort());
            peerPorts.add(Scratch.freePort());
        }
    }

    public Kind kind() {
        return kind;
    }

    public List<Integer> clientPorts() {
        return clientPorts;
    }

    /** Starts all members that are not running yet. */
    public void start() throws IOException {
        Files.createDirectories(directory);
        for (int i = members.size(); i < clientPorts.size(); i++) {
            members.add(member(i));
        }
    }

    private ServerProcess member(int number) throws IOException {
        Path log = directory.resolve("n" + (number + 1) + ".log");
        List<String> command = new ArrayList<>(tracer);
        command.addAll(kind == Kind.ETCD ? etcd(number) : quorlite(number));
        return ServerProcess.start(command, log, !tracer.isEmpty());
    }

    /** Returns the resource use of each member. */
    public List<ServerUsage> usage() {
        return members.stream().map(ServerProcess::usage).toList();
    }

    /** Kills one member with SIGKILL. */
    public void kill(int number) {
        members.get(number).kill();
    }

    /** Stops one member gracefully. */
    public void stop(int number) {
        members.get(number).close();
    }

    /** Suspends one member with SIGSTOP, so that it falls silent without closing its connections. */
    public void suspend(int number) throws IOException, InterruptedException {
        long pid = members.get(number).pid();
        if (!ChildProcess.signal(pid, "STOP")) {
            throw new IOException("cannot suspend process " + pid);
        }
    }

    /** Restarts a killed member. */
    public void restart(int number) throws IOException {
        members.set(number, member(number));
    }

    /**
     * Returns the total user and system CPU time of all members in microseconds, with a resolution of 10 ms per member.
     */
    public long cpuMicros() {
        return usage().stream().mapToLong(ServerUsage::cpuMicros).sum();
    }

    /** Returns the current resident memory of all members. */
    public long residentBytes() {
        return usage().stream().mapToLong(ServerUsage::residentBytes).sum();
    }

    public void killAll() {
        members.forEach(ServerProcess::kill);
        members.clear();
    }

    /** Stops all members and removes their data. */
    @Override
    public void close() {
        members.forEach(ServerProcess::close);
        members.clear();
        Scratch.remove(directory);
    }

    private List<String> quorlite(int member) {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "run",
                "--name",
                "n" + (member + 1),
                "--data-dir",
                dataDirectory(member),
                "--listen-client",
                "127.0.0.1:" + clientPorts.get(member)));
        if (clientPorts.size() > 1) {
            command.addAll(List.of("--initial-cluster", initialCluster("")));
        }
        return command;
    }

    private List<String> etcd(int member) {
        String scheme = "http://";
        String client = scheme + "127.0.0.1:" + clientPorts.get(member);
        String peer = scheme + "127.0.0.1:" + peerPorts.get(member);
        return List.of(
                program.toString(),
                "--name",
                "n" + (member + 1),
                "--data-dir",
                dataDirectory(member),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                initialCluster(scheme),
                "--quota-backend-bytes",
                Long.toString(8L << 30),
                "--log-level",
                "warn");
    }

    private String dataDirectory(int member) {
        return directory.resolve("n" + (member + 1)).toString();
    }

    private String initialCluster(String scheme) {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < peerPorts.size(); i++) {
            peers.add("n" + (i + 1) + "=" + scheme + "127.0.0.1:" + peerPorts.get(i));
        }
        return String.join(",", peers);
    }
}
