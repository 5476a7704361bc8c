package io.quorlite.benchmarks.dqlite;

import io.quorlite.benchmarks.dqlite.DqliteConnection.RefusedException;
import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A dqlite cluster on one disk. Each member is a voter and runs as a process with its own directory and default
 * settings.
 */
public final class DqliteCluster implements AutoCloseable {
    private static final long START_SECONDS_MAX = 30;

    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final List<ServerProcess> members = new ArrayList<>();

    /**
     * Starts the cluster.
     *
     * @param program the server binary that {@code .ci/install-dqlite} builds
     */
    public DqliteCluster(Path program, Path directory, int nodes) throws IOException, InterruptedException {
        this.directory = directory;
        try {
            for (int i = 1; i <= nodes; i++) {
                start(program, i);
            }
            formCluster();
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void start(Path program, int id) throws IOException {
        int port = Scratch.freePort();
        Path data = Files.createDirectories(directory.resolve("d" + id));
        List<String> command = List.of(program.toString(), Integer.toString(id), "127.0.0.1:" + port, data.toString());
        members.add(ServerProcess.start(command, directory.resolve("d" + id + ".log"), false));
        ports.add(port);
    }

    /** Adds the other nodes to the first node, which starts as a single-node cluster. */
    private void formCluster() throws IOException, InterruptedException {
        int leader = awaitLeader();
        try (DqliteConnection connection = new DqliteConnection(leader)) {
            for (int i = 2; i <= ports.size(); i++) {
                connection.join(i, ports.get(i - 1));
            }
        } catch (RefusedException e) {
            throw new IOException("cannot form the dqlite cluster", e);
        }
    }

    private int awaitLeader() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
        while (System.nanoTime() < deadline) {
            for (int port : ports) {
                try (DqliteConnection connection = new DqliteConnection(port)) {
                    int leader = connection.leaderPort();
                    if (leader != 0) {
                        return leader;
                    }
                } catch (IOException | RefusedException e) {
                    // the node is starting or has exited; try the next one
                }
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        throw new IOException(
                "dqlite elected no leader within " + START_SECONDS_MAX + " s; see the logs in " + directory);
    }

    /** Connects to the leader and opens a database, as dqlite's own clients do. Followers do not serve queries. */
    public DqliteConnection connect(String database) throws IOException, InterruptedException, RefusedException {
        DqliteConnection connection = new DqliteConnection(awaitLeader());
        connection.open(database);
        return connection;
    }

    @Override
    public void close() {
        members.forEach(ServerProcess::close);
        members.clear();
        Scratch.remove(directory);
    }
}
