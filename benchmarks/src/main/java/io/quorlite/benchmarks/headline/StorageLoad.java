package io.quorlite.benchmarks.headline;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A running instance of the load generator {@code benchmarks/storageload}. Not thread-safe. */
final class StorageLoad implements AutoCloseable {
    private static final Gson JSON = new Gson();

    /**
     * A period of uniform load.
     *
     * @param request update, get or list; for a kube-apiserver, create, update or list
     * @param clients the maximum number of requests in flight
     * @param perSecond the total request rate, or 0 for as many requests as possible
     */
    record Phase(String request, int clients, double seconds, double perSecond) {}

    /** The client's measurements of a phase. Only {@code errors} includes the failed requests. */
    record PhaseResult(
            long operations, long errors, double seconds, double p50Millis, double p99Millis, double maxMillis) {}

    private final Process process;
    private final BufferedReader results;
    private final BufferedWriter phases;

    private StorageLoad(Process process) {
        this.process = process;
        this.results = process.inputReader(StandardCharsets.UTF_8);
        this.phases = process.outputWriter(StandardCharsets.UTF_8);
    }

    /** Builds the program from the sources in the benchmarks' directory, and returns its path. */
    static Path build(Path benchmarks) throws IOException, InterruptedException {
        Path program = benchmarks.toAbsolutePath().resolve("target/storageload");
        BuildTool.run(benchmarks.resolve("storageload"), List.of("go", "build", "-o", program.toString(), "."));
        return program;
    }

    /** Starts the program, and waits until it has created its objects in the cluster. */
    static StorageLoad start(Path program, TlsCluster cluster, String... flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program.toString(), "-endpoints=" + String.join(",", cluster.endpoints()), "-pki=" + cluster.pki()));
        command.addAll(List.of(flags));
        StorageLoad load = new StorageLoad(new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        var unusedReady = load.readLine();
        return load;
    }

    PhaseResult run(Phase phase) throws IOException {
        phases.write(JSON.toJson(phase) + "\n");
        phases.flush();
        return JSON.fromJson(readLine(), PhaseResult.class);
    }

    private String readLine() throws IOException {
        String line = results.readLine();
        if (line == null) {
            throw new IOException("the load generator has exited; see its message above");
        }
        return line;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
