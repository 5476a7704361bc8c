package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.FirstNode;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.sysinfo.HostChecks;
import io.quorlite.node.internal.setup.NodeSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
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
        FirstNode first = new FirstNode(folder);
        boolean kept = folder.hasData();
        ProgressLines progress = new ProgressLines(this);
        NodeSetup setup = checkedSetup(this, folder, options, progress);
        NodeStatus status = first.create(setup, caCertificate, caKey, timeout(LIMIT));
        report(progress, folder, first.caCertificate(), status, kept, (System.nanoTime() - startNanos) / 1e9);
        return ExitCode.OK;
    }

    /**
     * Chooses a new node's settings and runs the host checks. If there is a warning about the advertised address, asks
     * the user to confirm the address first.
     */
    static NodeSetup checkedSetup(
            AgentCommand command, DataFolder folder, ConfigOptions options, ProgressLines progress) throws IOException {
        NodeSetup setup = NodeSetup.of(folder, options.given(command));
        setup.addressWarning()
                .ifPresent(warning -> Confirmation.warn(command, warning, "Continue with the advertised address?"));
        progress.done("host checks", command.hint(HostChecks.summary(setup.checkHost())));
        return setup;
    }

    private void report(
            ProgressLines progress,
            DataFolder folder,
            X509Certificate ca,
            NodeStatus status,
            boolean kept,
            double seconds) {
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
        List<String> urls = Stream.concat(
                        Stream.of(socket), status.addresses().client().stream().limit(1))
                .toList();

        progress.done("node " + status.name() + " started", "etcd API " + String.join(", ", urls));
        String id = LeafIdentity.shortId(status.clusterId());
        progress.say(String.format(
                Locale.ROOT,
                "Cluster %s is ready in %.1f s.  HA: no (1 node, tolerates 0 failures). Add two more: %s",
                id,
                seconds,
                suggest("add-node")));
        progress.say("Point kube-apiserver at:  --etcd-servers=" + Step.quoted(socket));
        progress.lastStep(
                "NewCluster",
                new Result(
                        status.clusterId(),
                        status.name(),
                        status.id(),
                        SpkiPin.of(ca).toString(),
                        urls,
                        String.format(Locale.ROOT, "%.1f", seconds)));
        if (global.output == OutputForm.QUIET) {
            out().println(id);
        }
    }
}
