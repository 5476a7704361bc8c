package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.data.migration.ClientCredentials;
import io.quorlite.agent.data.migration.CopySource;
import io.quorlite.agent.data.migration.CopySteps;
import io.quorlite.agent.data.migration.CopyTarget;
import io.quorlite.agent.data.migration.EtcdLogin;
import io.quorlite.agent.data.migration.Sources;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.mvcc.Bytes;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code import}: copies all keys of another store into this empty cluster. */
@Command(name = "import")
public final class ImportCommand extends AgentCommand {

    @Option(
            names = "--from",
            required = true,
            paramLabel = "SOURCE",
            description =
                    "The source: a file, or a comma-separated list of endpoints such as https://host:2379 or unix:///path/kine.sock. The schemes are http, https, unix and unixs.")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    String from;

    @Option(
            names = "--prefix",
            paramLabel = "KEY",
            description = "Copy only keys with this prefix, such as /registry/.")
    String prefix = "";

    @Option(names = "--dry-run", description = "Read the source and report what would be copied; change nothing.")
    boolean dryRun;

    @Option(names = "--source-cacert", paramLabel = "FILE", description = "The CA certificate of the source.")
    @Nullable Path caCertificate;

    @Option(names = "--source-cert", paramLabel = "FILE", description = "The client certificate for the source.")
    @Nullable Path certificate;

    @Option(names = "--source-key", paramLabel = "FILE", description = "The private key for --source-cert.")
    @Nullable Path key;

    @Option(
            names = "--source-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "The user for the source, if it has authentication enabled.")
    @Nullable String user;

    @Option(
            names = "--source-password-file",
            paramLabel = "FILE",
            description = "A file whose first line is the password of --source-user.")
    @Nullable Path passwordFile;

    @Override
    public ExitCode execute() throws Exception {
        ClientCredentials files = new ClientCredentials(
                "--source-", caCertificate, certificate, key, EtcdLogin.of("--source-", user, passwordFile));
        String here = LocalEtcdEndpoint.address(this);
        Bytes keys = Bytes.utf8(prefix);
        try (CopyTarget target = CopyTarget.empty(LocalEtcdEndpoint.open(here), keys);
                CopySource source = Sources.open(from, keys, files)) {
            CopyOutput output = new CopyOutput(this, "Import");
            CopySteps.Copied copied = new CopySteps(
                            source,
                            target,
                            folder().root(),
                            "import " + from + " " + prefix,
                            Advice.of(
                                    "Import into a new cluster. To create one: ",
                                    Step.of("init").in(Path.of("NEW_DIR"))),
                            output.lines,
                            output::interrupted)
                    .importInto(AdminClients.open(this), dryRun);
            if (copied == null) {
                output.dryRun(source, target);
                return ExitCode.OK;
            }
            report(output, copied);
            output.lines.say("Point kube-apiserver at:  --etcd-servers=" + Step.quoted(here));
            return ExitCode.OK;
        }
    }

    private void report(CopyOutput output, CopySteps.Copied copied) {
        long behind = copied.sourceRevision() - copied.targetRevision();
        output.copied(copied, "Alternatively, first raise this cluster's revision above the source's:");
        if (behind > 0) {
            long bump = behind + BackupFiles.REVISIONS_SKIPPED;
            boolean clockSuffices = copied.sourceRevision() < BackupFiles.REVISIONS_SKIPPED;
            output.lines.say("    " + suggest("backup create", "-f moved.db"));
            output.lines.say(
                    "    " + suggest("restore", "moved.db --yes") + (clockSuffices ? "" : " --bump-revision " + bump));
        }
    }
}
