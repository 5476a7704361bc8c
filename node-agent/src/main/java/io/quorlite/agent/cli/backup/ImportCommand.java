package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.RevisionRoute;
import io.quorlite.agent.admin.routes.RevisionRoute.Raised;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.data.migration.ClientCredentials;
import io.quorlite.agent.data.migration.Contents;
import io.quorlite.agent.data.migration.CopySource;
import io.quorlite.agent.data.migration.CopyTarget;
import io.quorlite.agent.data.migration.EtcdLogin;
import io.quorlite.agent.data.migration.KeyComparison;
import io.quorlite.agent.data.migration.Sources;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code import}: copies all keys of another store into this empty cluster. */
@Command(name = "import")
public final class ImportCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(60);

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
            CopySteps steps = new CopySteps(
                    this,
                    source,
                    target,
                    "import " + from + " " + prefix,
                    "Import into a new cluster. To create one: node-agent init --data-dir NEW_DIR");
            Contents contents = steps.inspect();
            requireHeap(contents);
            steps.noteOmitted("history, revisions, users, roles and compact_rev_key");
            if (dryRun) {
                steps.printDryRun("Import");
                return ExitCode.OK;
            }
            // Raise the revision before copying, so that the keys get revisions that no client has seen. Skip that when
            // resuming: it compacts the history that a resumed copy needs.
            if (!target.hasUnfinishedCopy()) {
                var unused = raiseRevisionAbove(contents.revision());
            }
            KeyComparison comparison = steps.copyAndCompare(contents);
            raiseRevisionAbove(comparison.revision()).ifPresent(steps::revisionRaised);
            steps.report("Import", contents, comparison);
            printRevisionAdvice(steps, comparison);
            steps.say("Point kube-apiserver at:  --etcd-servers=" + here);
            return ExitCode.OK;
        }
    }

    private void requireHeap(Contents contents) {
        IndexMemory index = AdminClients.open(this).nodeStatus(CALL).resources().indexMemory();
        if (index != null && contents.indexBytes() >= index.limitBytes()) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_SPACE",
                    "Refused: the source's keys do not fit in this node's heap of " + (index.heapBytes() >> 20)
                            + " MiB. Nothing was changed.",
                    "Restart every node with NODE_AGENT_HEAP=" + HeapLimits.heapFor(contents.indexBytes())
                            + " or more.");
        }
    }

    /**
     * Raises the cluster's revision far above the source's, and compacts the history. The margin is needed because, if
     * the source is a file, clients may have seen later revisions. Returns the new revision, or empty if the cluster
     * has not finalized an upgrade to 0.4.
     */
    private OptionalLong raiseRevisionAbove(long sourceRevision) {
        AdminClient node = AdminClients.open(this);
        if (node.clusterStatus(CALL).clusterRelease().compareTo(new Release(0, 4)) < 0) {
            return OptionalLong.empty();
        }
        Raised wanted = new Raised(sourceRevision + BackupFiles.REVISIONS_SKIPPED);
        return OptionalLong.of(
                node.post(RevisionRoute.PATH, wanted, Raised.class, CALL).revision());
    }

    private void printRevisionAdvice(CopySteps steps, KeyComparison comparison) {
        long behind = steps.warnOfRevisions(
                comparison, "Alternatively, first raise this cluster's revision above the source's:");
        if (behind > 0) {
            long bump = behind + BackupFiles.REVISIONS_SKIPPED;
            boolean clockSuffices = comparison.revision() < BackupFiles.REVISIONS_SKIPPED;
            steps.say(hint("    node-agent backup create -f moved.db" + global.dataDirOption()));
            steps.say(hint("    node-agent restore moved.db --yes" + global.dataDirOption()
                    + (clockSuffices ? "" : " --bump-revision " + bump)));
        }
    }
}
