package io.quorlite.systemtests.kubernetes;

import io.quorlite.common.internal.Pem;
import io.quorlite.testing.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The processes of a Kubernetes control plane that share one store and one folder. Not thread-safe. */
final class ControlPlane implements AutoCloseable {
    private static final long COMMAND_SECONDS = 60;

    private final Path folder;
    private final List<String> store;
    private final String token;
    private final List<ApiServer> servers = new ArrayList<>();
    private final List<Process> others = new ArrayList<>();

    private ControlPlane(Path folder, List<String> store, String token) {
        this.folder = folder;
        this.store = store;
        this.token = token;
    }

    /**
     * Creates a control plane without processes.
     *
     * @param store the API server options that locate the store
     */
    static ControlPlane create(Path folder, List<String> store) throws IOException, GeneralSecurityException {
        byte[] secret = new byte[16];
        new SecureRandom().nextBytes(secret);
        String token = HexFormat.of().formatHex(secret);
        KeyPair keys = TestKeys.of("RSA");
        Files.writeString(folder.resolve("sa.key"), Pem.of(keys.getPrivate()));
        Files.writeString(folder.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        return new ControlPlane(folder, store, token);
    }

    /**
     * Starts an API server and waits until it is ready, because two servers must not bootstrap a cluster concurrently.
     */
    void start(String... options) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(store);
        all.addAll(List.of(options));
        servers.add(ApiServer.start(folder, "kube-apiserver-" + (servers.size() + 1), token, all));
    }

    /** Returns an API server by its 1-based start order. */
    ApiServer server(int number) {
        return servers.get(number - 1);
    }

    /** Returns the folder for files that the processes read. */
    Path folder() {
        return folder;
    }

    /** Runs {@code kubectl} against the first API server, and returns its output. */
    String kubectl(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(KubePrograms.require("kubectl").toString(), "--kubeconfig=" + kubeconfig()));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(folder, "kubectl", ".txt");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new AssertionError(String.join(" ", command) + "\n" + Files.readString(output));
        }
        return Files.readString(output);
    }

    /** Starts a controller manager that runs only the named controllers. */
    void controllers(String names) throws IOException {
        others.add(new ProcessBuilder(
                        KubePrograms.require("kube-controller-manager").toString(),
                        "--kubeconfig=" + kubeconfig(),
                        "--controllers=" + names,
                        "--secure-port=0")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("kube-controller-manager.log").toFile())
                .start());
    }

    private Path kubeconfig() throws IOException {
        return Files.writeString(
                folder.resolve("kubeconfig"),
                String.join(
                        "\n",
                        "apiVersion: v1",
                        "kind: Config",
                        "clusters: [{name: c, cluster: {server: '" + server(1).url() + "', certificate-authority: '"
                                + server(1).certificate() + "'}}]",
                        "users: [{name: u, user: {token: '" + token + "'}}]",
                        "contexts: [{name: x, context: {cluster: c, user: u}}]",
                        "current-context: x",
                        ""));
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : others) {
            process.destroyForcibly();
            process.waitFor(30, TimeUnit.SECONDS);
        }
        for (ApiServer server : servers) {
            server.close();
        }
    }
}
