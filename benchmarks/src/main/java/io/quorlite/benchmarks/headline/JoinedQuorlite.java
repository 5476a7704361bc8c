package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.ServerUsage;
import io.quorlite.benchmarks.soak.cluster.Leak;
import io.quorlite.benchmarks.soak.cluster.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A Quorlite cluster with default settings, formed with {@code init} and {@code join}. */
final class JoinedQuorlite implements TlsCluster {
    private static final int CLIENT_PORT = 2379;

    private final Members members;

    JoinedQuorlite(Path launcher, Path directory) throws IOException {
        this.members = new Members(launcher, directory, Leak.NONE, 0);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        members.form();
    }

    @Override
    public List<String> endpoints() {
        return members.all().stream()
                .map(node -> "https://" + node.address() + ":" + CLIENT_PORT)
                .toList();
    }

    @Override
    public Path pki() {
        return members.all().get(0).directory().resolve("pki");
    }

    @Override
    public List<ServerUsage> usage() {
        return members.all().stream()
                .map(node -> node.process().orElseThrow(() -> new IllegalStateException(node.name() + " has exited")))
                .map(process -> new ServerUsage(process.pid()))
                .toList();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        members.close();
    }
}
