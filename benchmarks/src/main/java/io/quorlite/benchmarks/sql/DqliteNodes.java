package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.dqlite.DqliteCluster;
import java.io.IOException;
import java.nio.file.Path;

/** A dqlite cluster of separate processes, with clients that connect over the network. */
final class DqliteNodes implements RunningDatabase {
    private final DqliteCluster cluster;

    DqliteNodes(Path program, Path directory, int nodes) throws IOException, InterruptedException {
        this.cluster = new DqliteCluster(program, directory, nodes);
    }

    @Override
    public SystemUnderTest system() {
        return SystemUnderTest.DQLITE;
    }

    @Override
    public BenchmarkConnection open(ClientPlacement place, int client) throws Exception {
        return new DqliteClient(cluster.connect(NAME));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
