package io.quorlite.systemtests.kubernetes;

import io.quorlite.faults.Waiting;
import io.quorlite.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A kube-apiserver process on a free loopback port, with all its files in one folder. Not thread-safe, but its client
 * is.
 */
final class ApiServer implements AutoCloseable {
    private static final Duration BOOT = Duration.ofSeconds(180);
    private static final int LOG_LINES = 30;

    private final List<String> command;
    private final Path folder;
    private final String name;
    private final String url;
    private Process process;
    private final KubeClient client;

    private ApiServer(List<String> command, Path folder, String name, String url, String token)
            throws IOException, InterruptedException {
        this.command = command;
        this.folder = folder;
        this.name = name;
        this.url = url;
        this.process = launch();
        try {
            // The API server creates its certificate at startup.
            Waiting.until("a certificate of " + name, BOOT, () -> isRunning() && Files.size(certificate()) > 0);
            this.client = new KubeClient(url, token, certificate());
        } catch (IOException | InterruptedException | AssertionError e) {
            close();
            throw e;
        }
    }

    /**
     * Starts an API server and waits until it is ready.
     *
     * @param folder contains {@code sa.key} and {@code tokens.csv}, which all API servers of a cluster share
     * @param options the store's endpoints and any other options
     */
    static ApiServer start(Path folder, String name, String token, List<String> options)
            throws IOException, InterruptedException {
        int port = FreePorts.drawOne();
        List<String> command = new ArrayList<>(List.of(
                KubePrograms.require("kube-apiserver").toString(),
                "--bind-address=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=" + folder.resolve(name),
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + folder.resolve("sa.key"),
                "--service-account-signing-key-file=" + folder.resolve("sa.key"),
                "--service-cluster-ip-range=10.96.0.0/16",
                "--token-auth-file=" + folder.resolve("tokens.csv"),
                "--authorization-mode=RBAC",
                "--disable-admission-plugins=ServiceAccount", // no controller creates service accounts here
                "--endpoint-reconciler-type=none")); // no pod needs to find the API server
        command.addAll(options);
        ApiServer server = new ApiServer(command, folder, name, "https://127.0.0.1:" + port, token);
        try {
            server.awaitReady();
            return server;
        } catch (IOException | InterruptedException | AssertionError e) {
            server.close();
            throw e;
        }
    }

    private Process launch() throws IOException {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private void awaitReady() throws IOException, InterruptedException {
        try {
            Waiting.until(
                    name + " to be ready",
                    BOOT,
                    () -> isRunning() && client.get("/readyz").status() == 200);
        } catch (AssertionError e) {
            e.addSuppressed(new Exception(endOfLog()));
            throw e;
        }
    }

    private boolean isRunning() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError(name + " has ended:\n" + endOfLog());
        }
        return true;
    }

    private String endOfLog() throws IOException {
        List<String> lines = Files.readAllLines(log());
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    Path log() {
        return folder.resolve(name + ".log");
    }

    Path certificate() {
        return folder.resolve(name).resolve("apiserver.crt");
    }

    String name() {
        return name;
    }

    String url() {
        return url;
    }

    KubeClient client() {
        return client;
    }

    /** Kills the API server with {@code SIGKILL}, and restarts it on the same port. */
    void restart() throws IOException, InterruptedException {
        close();
        process = launch();
        awaitReady();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor(30, TimeUnit.SECONDS);
    }
}
