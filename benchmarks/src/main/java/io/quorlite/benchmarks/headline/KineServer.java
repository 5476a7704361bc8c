package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.benchmarks.servers.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One kine process on SQLite. */
final class KineServer implements TlsCluster {
    /** kine's defaults, except for {@code synchronous=FULL}: by default, kine acknowledges a write without an fsync. */
    private static final String SQLITE_OPTIONS =
            "_journal_mode=WAL&_busy_timeout=30000&_synchronous=FULL&_txlock=immediate&_stmt_cache_size=20&cache=shared";

    private final Path program;
    private final Path directory;
    private final int port = Scratch.freePort();
    private @Nullable ServerProcess process;

    KineServer(Path program, Path directory) throws IOException {
        this.program = program;
        this.directory = directory.toAbsolutePath();
    }

    @Override
    public void start() throws IOException, InterruptedException {
        BenchmarkPki.create(pki());
        process = ServerProcess.start(
                List.of(
                        program.toString(),
                        "--listen-address=127.0.0.1:" + port,
                        "--metrics-bind-address=0",
                        "--endpoint=sqlite://" + directory.resolve("kine.db") + "?" + SQLITE_OPTIONS,
                        "--trusted-ca-file=" + pki().resolve("ca.crt"),
                        "--server-cert-file=" + pki().resolve("client.crt"),
                        "--server-key-file=" + pki().resolve("client.key")),
                directory.resolve("kine.log"),
                false);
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
