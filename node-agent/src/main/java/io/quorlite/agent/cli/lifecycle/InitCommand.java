package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.admin.api.NodeStatus;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.StatusTable;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cluster.pki.Pem;
import io.quorlite.agent.cluster.pki.PkiDirectory;
import io.quorlite.agent.cluster.pki.SpkiPin;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.TextFile;
import io.quorlite.agent.host.sysinfo.HostChecks;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.NodeSettings;
import io.quorlite.agent.node.ProvidedCa;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code init}: creates and starts the first node of a new cluster. */
@Command(name = "init")
public final class InitCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Mixin
    final ConfigOptions options = new ConfigOptions();

    @Option(
            names = "--ca-cert",
            paramLabel = "FILE",
            description = "Your own CA certificate (PEM) to sign the cluster's certificates. Requires --ca-key.")
    @Nullable Path caCertificate;

    @Option(names = "--ca-key", paramLabel = "FILE", description = "The private key (PEM) for --ca-cert.")
    @Nullable Path caKey;

    record Result(String clusterId, String name, String id, String caPin, List<String> etcd, String seconds) {}

    @Override
    public boolean createsNode() {
        return true;
    }

    @Override
    public ExitCode execute() throws Exception {
        long startNanos = System.nanoTime();
        DataFolder folder = folder();
        requireNew(folder);
        boolean kept = folder.hasData();
        if (kept) {
            // check first, so that init creates no files that the data directory's owner cannot open
            new NodeStart(folder).requireOwner();
        }
        PkiDirectory pki = new PkiDirectory(folder.pki());
        boolean hadCertificates = pki.hasNode() || pki.hasKeyEncryptionKey();
        NodeSetup setup = NodeSetup.of(folder, options.given(this));
        setup.confirmAddress(this);
        ProgressLines progress = new ProgressLines(this);
        progress.done("host checks", hint(HostChecks.summary(setup.checkHost())));
        NodeStatus status;
        try {
            if (caCertificate != null || caKey != null) {
                importCa(folder);
            }
            setup.write();
            status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
        } catch (IOException | RuntimeException e) {
            boolean stillStarting =
                    e instanceof AgentException error && error.code().equals("TIMEOUT");
            if (!stillStarting) {
                rollBack(folder, hadCertificates);
            }
            throw e;
        }
        report(progress, folder, setup.node(), status, kept, (System.nanoTime() - startNanos) / 1e9);
        return ExitCode.OK;
    }

    /**
     * Removes the files that a failed {@code init} created, so that it can be retried with or without
     * {@code --ca-cert}.
     *
     * @param hadCertificates whether the node had certificates or keys before this {@code init}; if so, they are kept
     */
    private static void rollBack(DataFolder folder, boolean hadCertificates) throws IOException {
        ProvidedCa.delete(folder);
        if (!hadCertificates) {
            new PkiDirectory(folder.pki()).clear();
        }
        Files.deleteIfExists(folder.config());
    }

    private void requireNew(DataFolder folder) throws IOException {
        folder.requireAccess();
        RestoredFolder.finishReplacing(folder);
        folder.requireNotOfEtcd();
        if (folder.isInitialised()) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "INITIALISED",
                    "A node already exists in " + folder.root() + ".",
                    "Start it: node-agent start; check it: node-agent status; or move its data aside: node-agent reset");
        }
        if (new BackgroundProcess(folder).process().isPresent()) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "A plaintext node is running in " + folder.root() + ". Stop it first; init keeps its data.");
        }
    }

    private void importCa(DataFolder folder) throws IOException {
        if (caCertificate == null || caKey == null) {
            throw new AgentException(ExitCode.USAGE, "--ca-cert and --ca-key must be specified together");
        }
        try {
            ProvidedCa.store(folder, TextFile.read(caCertificate), TextFile.read(caKey));
        } catch (CertificateException e) {
            throw new AgentException(
                    ExitCode.IDENTITY, "the CA in " + caCertificate + " cannot be used: " + e.getMessage());
        }
    }

    private void report(
            ProgressLines progress,
            DataFolder folder,
            NodeSettings node,
            NodeStatus status,
            boolean kept,
            double seconds)
            throws IOException {
        X509Certificate ca = caCertificate(folder);
        if (kept) {
            progress.done("data kept", "revision " + status.revision());
        }
        long years = Duration.between(Instant.now(), ca.getNotAfter().toInstant())
                        .plusHours(1)
                        .toDays()
                / 365;
        progress.done(
                caCertificate == null ? "cluster CA created" : "cluster CA taken over",
                SpkiPin.of(ca).brief() + "  (valid " + years + " years)");
        String socket = "unix://" + folder.etcdSocket();
        String url = status.addresses().client().get(0);
        progress.done("node " + status.name() + " started", "etcd API " + socket + ", " + url);
        String id = StatusTable.shortId(status.clusterId());
        progress.say(hint(String.format(
                Locale.ROOT,
                "Cluster %s is ready in %.1f s.  HA: no (1 node, tolerates 0 failures). Add two more: node-agent"
                        + " add-node%s",
                id,
                seconds,
                global.dataDirOption())));
        progress.say("Point kube-apiserver at:  --etcd-servers=" + socket);
        progress.lastStep(
                "NewCluster",
                new Result(
                        status.clusterId(),
                        status.name(),
                        status.id(),
                        SpkiPin.of(ca).toString(),
                        List.of(socket, url),
                        String.format(Locale.ROOT, "%.1f", seconds)));
        if (global.output == OutputForm.QUIET) {
            out().println(id);
        }
    }

    private static X509Certificate caCertificate(DataFolder folder) throws IOException {
        try {
            return Pem.certificates(Files.readString(folder.pki().resolve("ca.crt")))
                    .get(0);
        } catch (CertificateException e) {
            throw new IOException("cannot read the cluster's CA certificate", e);
        }
    }
}
