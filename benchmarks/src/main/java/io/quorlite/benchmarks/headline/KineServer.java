package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One kine process on SQLite. */
final class KineServer implements TlsCluster {
    /** kine's defaults, with a placeholder for {@code synchronous}. Its default, NORMAL, does not sync a commit. */
    private static final String SQLITE_OPTIONS =
            "_journal_mode=WAL&_busy_timeout=30000&_synchronous=%s&_txlock=immediate&_stmt_cache_size=20&cache=shared";

    private final Path program;
    private final Path directory;
    private final Path data;
    private final String synchronous;
    private final List<String> tracer;
    private final int port = Scratch.freePort();
    private @Nullable ServerProcess process;

    private KineServer(Path program, Path directory, Path data, String synchronous, List<String> tracer)
            throws IOException {
        this.program = program;
        this.directory = directory.toAbsolutePath();
        this.data = data.toAbsolutePath();
        this.synchronous = synchronous;
        this.tracer = tracer;
    }

    /** Returns a server that syncs each write before it acknowledges the write, as etcd and Quorlite do. */
    static KineServer durable(Path program, Path directory) throws IOException {
        return new KineServer(program, directory, directory, "FULL", List.of());
    }

    /** Returns a server with kine's own settings, whose database is on {@code disk}. */
    static KineServer withDefaults(Path program, Path directory, MeteredDisk disk) throws IOException {
        return new KineServer(program, directory, disk.path(), "NORMAL", disk.tracer());
    }

    @Override
    public void start() throws IOException, InterruptedException {
        BenchmarkPki.create(pki());
        List<String> command = new ArrayList<>(tracer);
        command.addAll(List.of(
                program.toString(),
                "--listen-address=127.0.0.1:" + port,
                "--metrics-bind-address=0",
                "--endpoint=sqlite://" + data.resolve("kine.db") + "?" + SQLITE_OPTIONS.formatted(synchronous),
                "--trusted-ca-file=" + pki().resolve("ca.crt"),
                "--server-cert-file=" + pki().resolve("client.crt"),
                "--server-key-file=" + pki().resolve("client.key")));
        process = ServerProcess.start(command, directory.resolve("kine.log"), !tracer.isEmpty());
        new EtcdEndpoint(process, port, pki()).awaitRead();
    }

    @Override
    public List<String> endpoints() {
        return List.of("https://127.0.0.1:" + port);
    }

    @Override
    public Path pki() {
        return directory.resolve("pki");
    }

    @Override
    public List<ServerUsage> usage() {
        return List.of(
                Objects.requireNonNull(process, "kine has not been started").usage());
    }

    @Override
    public void close() {
        if (process != null) {
            process.kill();
        }
        Scratch.remove(directory);
    }
}
