package io.quorlite.etcd.reference;

import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Repository;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A member of a real etcd cluster, usually the only one. It runs as a separate process on loopback ports, with its data
 * in a test directory.
 */
public final class RealEtcd implements AutoCloseable {
    /** The message for tests that are skipped because etcd is not installed. */
    public static final String MISSING =
            "no etcd 3.5 or newer: run .ci/install-etcd, or name its folder in QUORLITE_ETCD_BIN";

    private final Process process;
    private final int port;
    private final Path log;

    private RealEtcd(Process process, int port, Path log) {
        this.process = process;
        this.port = port;
        this.log = log;
    }

    /**
     * Returns whether the process has exited. It waits up to a second, because connections break before the process
     * ends.
     */
    public boolean hasExited() throws InterruptedException {
        return process.waitFor(1, TimeUnit.SECONDS);
    }

    /** Returns the exit code and log output of the process, which must have exited. */
    public String exitDescription() throws IOException {
        return "etcd ended with exit code " + process.exitValue() + ": " + Files.readString(log);
    }

    /** Returns the directory that contains {@code etcd} 3.5 or newer and {@code etcdctl}, or empty if there is none. */
    public static Optional<Path> binDirectory() {
        List<Path> folders = new ArrayList<>();
        String named = System.getenv("QUORLITE_ETCD_BIN");
        if (named != null) {
            folders.add(Path.of(named));
        }
        folders.add(Repository.ROOT.resolve("target/etcd/usr/bin"));
        Stream.of(System.getenv("PATH").split(":")).map(Path::of).forEach(folders::add);
        return folders.stream().filter(RealEtcd::isNewEnough).findFirst();
    }

    /** Returns whether {@code etcdutl} is also installed. */
    public static boolean hasSnapshotTool() {
        return binDirectory()
                .map(folder -> Files.isExecutable(folder.resolve("etcdutl")))
                .orElse(false);
    }

    private static boolean isNewEnough(Path folder) {
        Path etcd = folder.resolve("etcd");
        if (!Files.isExecutable(etcd) || !Files.isExecutable(folder.resolve("etcdctl"))) {
            return false;
        }
        try {
            Process version = new ProcessBuilder(etcd.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            String text = new String(version.getInputStream().readAllBytes());
            return text.matches("(?s).*etcd Version: (3\\.([5-9]|\\d\\d)|[4-9])\\..*");
        } catch (IOException e) {
            return false;
        }
    }

    /** Restores a snapshot file with {@code etcdutl} and starts a member on the restored data. */
    public static RealEtcd restore(Path snapshot, Path folder) throws IOException, InterruptedException {
        run(
                "etcdutl",
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir",
                folder.resolve("data").toString());
        return start(folder);
    }

    /** Runs {@code etcdctl} or {@code etcdutl} and returns its standard output. Throws if the exit code is not 0. */
    public static String run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(binDirectory()
                .orElseThrow(() -> new IllegalStateException(MISSING))
                .resolve(program)
                .toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        Path log = Files.createTempFile(program, ".log");
        try {
            Process process = builder.redirectError(log.toFile()).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(command + " failed: " + output + Files.readString(log));
            }
            return output;
        } finally {
            Files.delete(log);
        }
    }

    /**
     * Starts a single-member cluster.
     *
     * @param more additional command-line flags
     */
    public static RealEtcd start(Path folder, String... more) throws IOException, InterruptedException {
        // These tests compare neither durability nor password hashing cost, so skip fsync and use the cheapest bcrypt
        // cost.
        List<String> settings = new ArrayList<>(List.of("--unsafe-no-fsync", "--bcrypt-cost=4"));
        settings.addAll(List.of(more));
        return startGroup(folder, 1, settings.toArray(String[]::new)).get(0);
    }

    /** Starts a cluster of {@code size} members and waits until all are healthy. */
    public static List<RealEtcd> startGroup(Path folder, int size, String... more)
            throws IOException, InterruptedException {
        List<String> peers = new ArrayList<>();
        for (int port : FreePorts.draw(size)) {
            peers.add("http://127.0.0.1:" + port);
        }
        String cluster = IntStream.range(0, size)
                .mapToObj(i -> name(i) + "=" + peers.get(i))
                .collect(Collectors.joining(","));
        List<RealEtcd> started = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                started.add(begin(i == 0 ? folder : folder.resolve(name(i)), name(i), peers.get(i), cluster, more));
            }
            for (RealEtcd one : started) {
                one.awaitHealthy();
            }
            return started;
        } catch (IOException | RuntimeException | InterruptedException e) {
            started.forEach(RealEtcd::close);
            throw e;
        }
    }

    /** Returns a member's name. The first is called "default", which is the name in data restored by etcdutl. */
    private static String name(int index) {
        return index == 0 ? "default" : "member" + index;
    }

    private static RealEtcd begin(Path folder, String name, String peer, String cluster, String... more)
            throws IOException {
        Path etcd = binDirectory()
                .orElseThrow(() -> new IllegalStateException(MISSING))
                .resolve("etcd");
        Files.createDirectories(folder);
        int port = FreePorts.drawOne();
        String client = "http://127.0.0.1:" + port;
        Path log = folder.resolve("etcd.log");
        List<String> command = new ArrayList<>(List.of(
                etcd.toString(),
                "--name",
                name,
                "--data-dir",
                folder.resolve("data").toString(),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                cluster,
                "--metrics",
                "extensive",
                "--log-level",
                "error"));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new RealEtcd(process, port, log);
    }

    private void awaitHealthy() throws IOException, InterruptedException {
        HttpRequest health = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/health"))
                .build();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            try {
                HttpResponse<Void> answer =
                        HttpClient.newHttpClient().send(health, HttpResponse.BodyHandlers.discarding());
                if (answer.statusCode() == 200) {
                    return;
                }
            } catch (IOException notYet) {
                if (!process.isAlive()) {
                    throw new IOException("etcd ended with exit code " + process.exitValue(), notYet);
                }
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new IOException("etcd is not healthy after 60 s");
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
