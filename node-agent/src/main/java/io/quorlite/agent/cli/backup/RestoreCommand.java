package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.BackupSource;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.common.SuggestedCommands;
import io.quorlite.agent.cli.lifecycle.ConfigOptions;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.data.restore.NodeHeap;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.NodeStart;
import io.quorlite.agent.node.lifecycle.OldData;
import io.quorlite.agent.node.lifecycle.RestoredFolder;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.node.internal.admin.api.CreateTokenRequest;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.TokenReply;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.data.restore.StoppedRestore;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.runtime.DirectoryHolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code restore}: loads a backup into the running cluster, or creates a new cluster from it. */
@Command(name = "restore")
public final class RestoreCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Parameters(
            paramLabel = "SOURCE",
            description =
                    "A backup file or an etcd snapshot, or the target of a continuous backup. It may be an s3:// URL.")
    String source = "";

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--other-cluster",
            description = "Allow restoring a running cluster from a backup of a different cluster.")
    boolean otherCluster;

    @Option(
            names = "--without-unreachable",
            description =
                    "Restore a running cluster although a node does not respond. That node loads the data when it returns.")
    boolean withoutUnreachable;

    @Option(
            names = "--others-running",
            description =
                    "Restore a stopped or fresh node although members of its cluster, or of the backup's, still run. They continue as the old cluster.")
    boolean othersRunning;

    @Option(
            names = "--force",
            description = "Apply --other-cluster, --without-unreachable, --others-running and"
                    + " --while-terminating. A restore that would make a node crash is always refused.")
    boolean force;

    @Option(
            names = "--revert-users",
            description =
                    "Take the users, roles and authentication setting from the backup. That can bring back deleted"
                            + " users and old passwords, and turn authentication off. --force does not include it.")
    boolean revertUsers;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = "Continue at the backup's revision plus N (default: at least a billion higher, derived"
                    + " from the current time).")
    @Nullable Long bumpRevision;

    @Option(
            names = "--new-ca",
            description = "Create a new CA for a stopped node's new cluster, even if the backup includes the old one.")
    boolean newCa;

    @Option(
            names = "--no-continue-backup",
            description =
                    "Give a stopped or fresh node's new cluster no continuous backup, and not the old backup.directory.")
    boolean noContinueBackup;

    @Option(
            names = "--staging-copy",
            description = "Create an independent cluster in an unused data directory, with a new CA and without the"
                    + " original's users, tokens or backup settings.")
    boolean stagingCopy;

    @Option(
            names = "--no-start",
            description =
                    "Do not start a stopped or fresh node after the restore. Use it for a node that an application embeds.")
    boolean noStart;

    @Mixin
    final BackupSource backupSource = new BackupSource();

    @Mixin
    final PartialRestore partial = new PartialRestore();

    @Mixin
    final ConfigOptions options = new ConfigOptions();

    /** The backup, decrypted if necessary. */
    @SuppressWarnings("NullAway.Init") // set by execute() before any use
    private DecryptedFile decrypted;

    /** The result of a dry run on a stopped or fresh node. */
    record Planned(
            boolean dryRun,
            String name,
            long revision,
            boolean movesDataAside,
            List<String> changes,
            boolean keepsCa,
            String continuousTarget,
            KeyPreview keys,
            RecoverySequence.Report report) {}

    /** The result of restoring a stopped or fresh node. A text that does not apply is empty. */
    record Restored(
            boolean dryRun,
            String clusterId,
            String name,
            long revision,
            boolean keepsCa,
            String continuousTarget,
            String joinToken,
            String movedTo,
            List<String> changes,
            RecoverySequence.Report report) {}

    @Override
    public ExitCode execute() throws Exception {
        if (bumpRevision != null && bumpRevision < 1) {
            throw new AgentException(ErrorKind.USAGE, "--bump-revision: must be at least 1, not " + bumpRevision);
        }
        partial.validate(this);
        if (stagingCopy) {
            requireUnusedDirectory();
        }
        if (newCa && partial.isSelected()) {
            throw newCaOfRunningCluster();
        }
        if (revertUsers && partial.isSelected()) {
            throw new AgentException(
                    ErrorKind.USAGE, "--revert-users: a partial restore does not change users; omit the option");
        }
        try (DecryptedFile opened = backupSource.open(this, source)) {
            decrypted = opened;
            if (opened.isBareEtcdDatabase()) {
                new ProgressLines(this)
                        .say(source + " is a bare etcd database. Its structure is intact, but it has no checksum and"
                                + " may lack the newest writes.");
            }
            return partial.isSelected() ? partial.run(this, source, opened.file(), dryRun) : restore();
        }
    }

    /** Keeps a staging copy from replacing a node's data, and from inheriting that node's settings. */
    private void requireUnusedDirectory() throws IOException {
        if (global.endpoint != null || revertUsers) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "--staging-copy creates a new cluster on this host, without users; omit "
                            + (revertUsers ? "--revert-users" : "--endpoint"));
        }
        folder().requireAccess();
        if (DirectorySurvey.of(folder()).hasNode()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NODE_EXISTS",
                    "Cannot create a staging copy in " + folder().root() + ", because it already has a node.",
                    Advice.of(
                            "Choose an unused directory with --data-dir. If that node is an earlier copy, first move it"
                                    + " aside: ",
                            Step.of("stop"),
                            "; ",
                            Step.of("reset", "--yes")));
        }
    }

    private StoppedRestore.Purpose purpose() {
        if (stagingCopy) {
            return StoppedRestore.Purpose.STAGING_COPY;
        }
        return noContinueBackup ? StoppedRestore.Purpose.TRIAL : StoppedRestore.Purpose.RECOVERY;
    }

    private static AgentException newCaOfRunningCluster() {
        return new AgentException(
                ErrorKind.USAGE,
                "--new-ca: a restore does not change the CA of a running cluster; omit the option, or stop the node");
    }

    private long bump() {
        return bumpRevision == null ? 0 : bumpRevision;
    }

    private ExitCode restore() throws Exception {
        DataFolder folder = folder();
        if (global.endpoint != null) {
            return restoreRunning(folder);
        }
        folder.requireAccess();
        // a node started by the etcd command may run in a container, where its process is not visible, so check its
        // files
        boolean launched = NodeLauncher.of(folder) == NodeLauncher.ETCD_COMMAND && Files.exists(folder.adminSocket());
        if (launched || DirectoryHolder.hasNode(folder)) {
            return restoreRunning(folder);
        }

        if (!dryRun) {
            // finish an interrupted restore first, because the code below reads the node's configuration
            var unused = DirectoryStart.prepare(folder, StartIntent.RESTORE);
        }
        boolean starts = !noStart && !folder.isEmbedded();
        VerifiedFile verified = dryRun ? VerifiedFile.of(decrypted.file(), source) : null;
        RestoredFolder restored = RestoredFolder.of(folder, given(folder));
        NodeSettings node = restored.settings(restored.configuration());
        StoppedRestore restore = new StoppedRestore(
                restored,
                decrypted,
                source,
                new StoppedRestore.Choices(bump(), newCa, purpose(), force || othersRunning, revertUsers));
        NodeHeap.requireFits(folder, restore.indexBytes());
        ProgressLines progress = new ProgressLines(this);
        RecoverySequence.Report report =
                RecoverySequence.run(restore, () -> !dryRun && confirm(progress, restored, restore));
        if (verified != null) {
            printDryRun(progress, verified, restored, restore, report);
            return ExitCode.OK;
        }
        progress.done("backup restored", BackupCommand.describe(restore.restored()));
        if (restore.oldData() != null) {
            progress.done("old data", "moved to " + restore.oldData());
        }
        if (!starts) {
            report(
                    progress,
                    folder,
                    new NewCluster(folder.clusterId().orElseThrow(), node.name(), storedRevision(folder), false),
                    restore,
                    report,
                    null);
            return ExitCode.OK;
        }
        NodeStatus status = new NodeStart(folder).begin().awaitReady(true, timeout(LIMIT));
        progress.done("node " + status.name() + " started", "revision " + status.revision());
        report(
                progress,
                folder,
                new NewCluster(status.clusterId(), status.name(), status.revision(), true),
                restore,
                report,
                node.secured() ? joinToken(restore) : null);
        return ExitCode.OK;
    }

    private record NewCluster(String clusterId, String name, long revision, boolean started) {}

    private static long storedRevision(DataFolder folder) throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
            return stopped.revision();
        }
    }

    /** Shows the effects of the restore. Returns true, or throws if the operator declines. */
    private boolean confirm(ProgressLines progress, RestoredFolder restored, StoppedRestore restore) {
        KeyPreview.ofStopped(this, restored.folder(), decrypted.file(), false).print(progress);
        restore.changes().forEach(progress::say);
        if (restore.passesOverContinuousBackup()) {
            Confirmation.ask(this, "Restore " + source + ", although its cluster's continuous backup may be newer?");
        }
        if (restored.replacesData()) {
            Confirmation.ask(
                    this, "Move the data in " + restored.folder().root() + " aside and restore " + source + "?");
        }
        String target = restore.continuation().target();
        if (target != null && Terminal.isInteractive()) {
            Confirmation.ask(
                    this,
                    "The new cluster becomes the latest state of the backup in " + target
                            + ". For an independent copy, add --staging-copy instead. Is the old cluster permanently down?");
        }
        return true;
    }

    private ExitCode restoreRunning(DataFolder folder) throws IOException, InterruptedException {
        // throws if options such as --name were given: a restore cannot change a node's settings
        var unused = given(folder);
        if (newCa) {
            throw newCaOfRunningCluster();
        }
        return new ClusterRestore(this, source, decrypted)
                .run(
                        dryRun,
                        new RestoreOptions(force || otherCluster, force || withoutUnreachable, bump(), revertUsers));
    }

    private Map<SettingKey, String> given(DataFolder folder) {
        Map<SettingKey, String> given = options.given(this);
        given.remove(SettingKey.DATA_DIR);
        if (folder.isInitialised() && !given.isEmpty()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    Advice.of(
                            "A restore cannot change the settings of the node in " + folder.root() + ": omit "
                                    + given.keySet().iterator().next().option() + ", or first reset the node with ",
                            Step.of("reset")));
        }
        return given;
    }

    private void printDryRun(
            ProgressLines progress,
            VerifiedFile backup,
            RestoredFolder restored,
            StoppedRestore restore,
            RecoverySequence.Report report) {
        NodeSettings settings = restored.settings(restored.configuration());
        long revision = restore.firstRevision();
        List<String> changes = restore.changes();
        KeyPreview keys = KeyPreview.ofStopped(this, restored.folder(), decrypted.file(), true);

        progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));
        progress.say("Would "
                + (restored.replacesData() ? "move " + restored.folder().root() + " aside, " : "") + "make "
                + settings.name() + " the only member of a new cluster with its data in "
                + restored.folder().root() + ", and start it at about revision " + revision
                + ". Older revisions would count as compacted. Writes made after the backup would be lost.");
        keys.print(progress);
        changes.forEach(progress::say);
        restore.ca().plan().forEach(progress::say);
        restore.continuation().plan().forEach(progress::say);
        restore.settings().describe().forEach(progress::say);
        progress.say(report.text());
        restore.others().forEach(other -> progress.say("Then " + other.name() + " would have to join again."));
        progress.say("Nothing was changed.");
        progress.lastStep(
                "Restoration",
                new Planned(
                        true,
                        settings.name(),
                        revision,
                        restored.replacesData(),
                        changes,
                        restore.ca().keepsCa(),
                        Objects.requireNonNullElse(restore.continuation().target(), ""),
                        keys,
                        report));
    }

    /** Creates a token for the other nodes. Returns null if that fails, because the restore itself has succeeded. */
    private @Nullable TokenReply joinToken(StoppedRestore restore) {
        try {
            CreateTokenRequest request =
                    new CreateTokenRequest(null, restore.joiningNodes(), "auto", null, "created by restore");
            return AdminClients.local(this).post("/v1/tokens", request, TokenReply.class, timeout(LIMIT));
        } catch (AgentException e) {
            return null;
        }
    }

    private void report(
            ProgressLines progress,
            DataFolder folder,
            NewCluster status,
            StoppedRestore restore,
            RecoverySequence.Report report,
            @Nullable TokenReply token) {
        Path aside = restore.oldData();
        String id = LeafIdentity.shortId(status.clusterId());
        progress.say("Cluster " + id
                + (status.started()
                        ? " is ready, with one node."
                        : " is restored, with one node. Start that node or its application."));
        if (!restore.others().isEmpty()) {
            progress.say("The old cluster's other members must not start with their old data: a quorum of them"
                    + " would continue as the old cluster (split brain). Reset those that do not rejoin: "
                    + SuggestedCommands.on("each of them", "reset --yes"));
        }
        restore.ca().outcome().forEach(text -> progress.say(hint(text)));
        restore.continuation().outcome().forEach(progress::say);
        restore.settings().describe().forEach(progress::say);
        if (aside != null) {
            progress.say("To return to the old data: " + suggest("stop") + "; " + suggest("reset", "--yes") + "; "
                    + OldData.undoCommand(folder, aside));
        }
        progress.say(report.text());
        if (token == null) {
            progress.say("To add each other node, run here: " + suggest("add-node") + "; then: "
                    + SuggestedCommands.on(
                            "that node",
                            "join --reset <token>" + restore.settings().joinOptions()));
        } else {
            progress.say("Run this on each other host (valid "
                    + DurationText.format(Duration.ofSeconds(token.ttlSeconds())) + ", " + token.uses() + " times):");
            progress.say("");
            progress.say("    " + SuggestedCommands.typedName() + " join "
                    + (restore.others().isEmpty() ? "" : "--reset ") + token.token()
                    + restore.settings().joinOptions());
        }
        progress.lastStep(
                "Restoration",
                new Restored(
                        false,
                        status.clusterId(),
                        status.name(),
                        status.revision(),
                        restore.ca().keepsCa(),
                        Objects.requireNonNullElse(restore.continuation().target(), ""),
                        token == null ? "" : token.token(),
                        aside == null ? "" : aside.toString(),
                        restore.changes(),
                        report));
        if (global.output == OutputForm.QUIET) {
            out().println(id);
        }
    }
}
