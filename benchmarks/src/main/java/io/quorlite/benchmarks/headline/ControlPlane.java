package io.quorlite.benchmarks.headline;

import io.quorlite.benchmarks.servers.ServerProcess;
import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.TlsContexts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** A kube-apiserver, a controller manager and a scheduler on a store. Each renews its leases. Not thread-safe. */
final class ControlPlane implements Servers {
    private static final int READY_ATTEMPTS_MAX = 180;
    private static final int PROBE_MILLIS = 5_000;

    /**
     * The default reconciler keeps the API server's endpoint under an etcd lease, and rejects a loopback address. The
     * address is from a range for documentation, and is only stored.
     */
    private static final List<String> API_SERVER_FLAGS = List.of(
            "--endpoint-reconciler-type=lease", "--advertise-address=192.0.2.1", "--external-hostname=127.0.0.1");

    /** Long deadlines keep a leader from exiting on a busy host. It still renews its lease every two seconds. */
    private static final List<String> CONTROLLER_FLAGS =
            List.of("--secure-port=0", "--leader-elect-lease-duration=120s", "--leader-elect-renew-deadline=100s");

    private static final String KUBECONFIG = """
            apiVersion: v1
            kind: Config
            clusters: [{name: local, cluster: {server: "%s", certificate-authority: ca.crt}}]
            users: [{name: admin, user: {client-certificate: client.crt, client-key: client.key}}]
            contexts: [{name: local, context: {cluster: local, user: admin}}]
            current-context: local
            """;

    private final Path apiServerProgram;
    private final KubeApiCluster apiServer;
    private final List<ServerProcess> controllers = new ArrayList<>();

    /**
     * Prepares the processes without starting them.
     *
     * @param apiServerProgram the kube-apiserver; the other two programs are stored beside it
     */
    ControlPlane(Path apiServerProgram, Path directory, TlsCluster store) throws IOException {
        this.apiServerProgram = apiServerProgram;
        this.apiServer = new KubeApiCluster(apiServerProgram, directory, store, API_SERVER_FLAGS);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        apiServer.start();
        awaitReady();
        Path files = apiServer.pki();
        Files.writeString(
                files.resolve("kubeconfig"),
                KUBECONFIG.formatted(apiServer.endpoints().get(0)));
        startController("kube-scheduler");
        startController(
                "kube-controller-manager",
                "--root-ca-file=" + files.resolve("ca.crt"),
                "--flex-volume-plugin-dir=" + files.resolve("plugins"));
    }

    private void startController(String name, String... flags) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                apiServerProgram.resolveSibling(name).toString(),
                "--kubeconfig=" + apiServer.pki().resolve("kubeconfig")));
        command.addAll(CONTROLLER_FLAGS);
        command.addAll(List.of(flags));
        controllers.add(ServerProcess.start(command, apiServer.pki().resolve(name + ".log"), false));
    }

    /** The controller manager would exit if the API server were not ready within ten seconds. */
    private void awaitReady() throws IOException, InterruptedException {
        URI probe = URI.create(apiServer.endpoints().get(0) + "/readyz");
        SSLSocketFactory sockets = trusting(apiServer.pki().resolve("ca.crt"));
        String last = "";
        for (int attempt = 0; attempt < READY_ATTEMPTS_MAX; attempt++) {
            apiServer.requireRunning();
            HttpsURLConnection connection = (HttpsURLConnection) probe.toURL().openConnection();
            connection.setSSLSocketFactory(sockets);
            connection.setConnectTimeout(PROBE_MILLIS);
            connection.setReadTimeout(PROBE_MILLIS);
            try {
                if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    return;
                }
                last = "status " + connection.getResponseCode();
            } catch (IOException e) {
                last = e.toString();
            } finally {
                connection.disconnect();
            }
            TimeUnit.SECONDS.sleep(1);
        }
        throw new IOException(probe + " has failed " + READY_ATTEMPTS_MAX + " times, at last with " + last);
    }

    private static SSLSocketFactory trusting(Path ca) throws IOException {
        try {
            return TlsContexts.create(null, Pem.trust(ca)).getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot load the CA certificate " + ca, e);
        }
    }

    /** Throws an exception with the end of its log if one of the three processes has exited. */
    void requireRunning() throws IOException {
        apiServer.requireRunning();
        for (ServerProcess controller : controllers) {
            controller.requireRunning();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        controllers.forEach(ServerProcess::kill);
        apiServer.close();
    }
}
