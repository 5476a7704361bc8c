package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A kube-apiserver in front of a store. Clients connect to the API server, but the resource use is the store's. */
final class KubeApiCluster implements TlsCluster {
    private static final int START_SECONDS_MAX = 180;

    private final Path program;
    private final Path directory;
    private final TlsCluster store;
    private final List<String> flags;
    private final int port = Scratch.freePort();
    private @Nullable ServerProcess process;

    KubeApiCluster(Path program, Path directory, TlsCluster store) throws IOException {
        this(program, directory, store, List.of("--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"));
    }

    KubeApiCluster(Path program, Path directory, TlsCluster store, List<String> flags) throws IOException {
        this.flags = flags;
        this.program = program;
        this.directory = directory.toAbsolutePath();
        this.store = store;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        store.start();
        BenchmarkPki.create(directory);
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--client-ca-file=" + directory.resolve("ca.crt"),
                "--tls-cert-file=" + directory.resolve("client.crt"),
                "--tls-private-key-file=" + directory.resolve("client.key"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=benchmark",
                "--service-account-key-file=" + directory.resolve("client.crt"),
                "--service-account-signing-key-file=" + directory.resolve("client.key"),
                "--service-cluster-ip-range=10.96.0.0/16",
                "--etcd-servers=" + String.join(",", store.endpoints()),
                "--etcd-cafile=" + store.pki().resolve("ca.crt"),
                "--etcd-certfile=" + store.pki().resolve("client.crt"),
                "--etcd-keyfile=" + store.pki().resolve("client.key")));
        command.addAll(flags);
        process = ServerProcess.start(command, directory.resolve("kube-apiserver.log"), false);
        awaitPort(process);
    }

    /** Throws an exception with the end of the API server's log if it has exited. */
    void requireRunning() throws IOException {
        Objects.requireNonNull(process, "the API server has not been started").requireRunning();
    }

    /** Waits until the API server listens. The load generator then waits until the API server is ready. */
    private void awaitPort(ServerProcess server) throws IOException, InterruptedException {
        for (int second = 1; ; second++) {
            TimeUnit.SECONDS.sleep(1);
            server.requireRunning();
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException e) {
                if (second == START_SECONDS_MAX) {
                    throw new IOException(program + " does not listen on port " + port + " after " + second + " s", e);
                }
            }
        }
    }

    @Override
    public List<String> endpoints() {
        return List.of("https://127.0.0.1:" + port);
    }

    @Override
    public Path pki() {
        return directory;
    }

    @Override
    public List<ServerUsage> usage() {
        return store.usage();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (store) {
            if (process != null) {
                process.kill();
            }
            Scratch.remove(directory);
        }
    }
}
