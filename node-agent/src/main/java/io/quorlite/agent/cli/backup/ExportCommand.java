package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.data.migration.ClientCredentials;
import io.quorlite.agent.data.migration.CopySource;
import io.quorlite.agent.data.migration.CopySteps;
import io.quorlite.agent.data.migration.CopyTarget;
import io.quorlite.agent.data.migration.EtcdConnection;
import io.quorlite.agent.data.migration.EtcdLogin;
import io.quorlite.agent.data.migration.EtcdSource;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Step;
import io.quorlite.mvcc.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code export}: copies all keys of this cluster into an empty etcd. */
@Command(name = "export")
public final class ExportCommand extends AgentCommand {
    @Option(
            names = "--to",
            required = true,
            paramLabel = "URL",
            description = "The target etcd: https://host:2379, http://host:2379 or unix:///path.")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    String to;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description = "Copy only keys with this prefix, such as /registry/.")
    String prefix = "";

    @Option(names = "--dry-run", description = "Read all keys and report what would be copied; change nothing.")
    boolean dryRun;

    @Option(names = "--target-cacert", paramLabel = "FILE", description = "The CA certificate of the target etcd.")
    @Nullable Path caCertificate;

    @Option(names = "--target-cert", paramLabel = "FILE", description = "The client certificate for the target etcd.")
    @Nullable Path certificate;

    @Option(names = "--target-key", paramLabel = "FILE", description = "The private key for --target-cert.")
    @Nullable Path key;

    @Option(
            names = "--target-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "The user for the target etcd, if it has authentication enabled.")
    @Nullable String user;

    @Option(
            names = "--target-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password of --target-user.")
    @Nullable Path passwordFile;

    @Override
    public ExitCode execute() throws IOException {
        ClientCredentials files = new ClientCredentials(
                "--target-", caCertificate, certificate, key, EtcdLogin.of("--target-", user, passwordFile));
        String here = LocalEtcdEndpoint.address(this);
        Bytes keys = Bytes.utf8(prefix);
        try (CopySource source = new EtcdSource(LocalEtcdEndpoint.open(here), keys);
                CopyTarget target = CopyTarget.withEmptyPrefix(EtcdConnection.open(to, files), keys)) {
            CopyOutput output = new CopyOutput(this, "Export");
            CopySteps.Copied copied = new CopySteps(
                            source,
                            target,
                            folder().root(),
                            "export " + to + " " + prefix,
                            "Export to an etcd with a new data directory.",
                            output.lines,
                            output::interrupted)
                    .export(dryRun);
            if (copied == null) {
                output.dryRun(source, target);
                return ExitCode.OK;
            }
            output.copied(
                    copied,
                    "Alternatively, first raise etcd's revision by restoring a snapshot of it: etcdutl"
                            + " snapshot restore FILE --mark-compacted --bump-revision " + copied.sourceRevision());
            output.lines.say("Point kube-apiserver at:  --etcd-servers=" + Step.quoted(to));
            return ExitCode.OK;
        }
    }
}
