package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.VerifiedFile;
import io.quorlite.agent.data.restore.RunningRestore;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.http.Inlined;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.backup.RestorePlan;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code restore} command's online mode: uploads a backup to a running cluster, whose members all load it without a
 * restart.
 */
final class ClusterRestore {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofHours(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final AgentCommand command;
    private final AdminClient node;
    private final String source;
    private final Path file;
    private final ProgressLines progress;

    record Restored(
            boolean dryRun,
            long revision,
            long backupRevision,
            long replacedRevision,
            long replacedKeys,
            List<String> changes)
            implements Inlined {}

    /** @param keys the number of keys in the backup; null for an etcd snapshot */
    record Planned(Restored restored, @Nullable Long keys, long bytes, KeyPreview preview) {}

    /**
     * Prepares an online restore of one backup file.
     *
     * @param source the backup as the user gave it, for messages
     * @param file the file to upload: the backup itself or its decrypted copy
     */
    ClusterRestore(AgentCommand command, String source, Path file) {
        this.command = command;
        this.node = AdminClients.open(command);
        this.source = source;
        this.file = file;
        this.progress = new ProgressLines(command);
    }

    ExitCode run(boolean dryRun, RestoreOptions options) throws IOException, InterruptedException {
        VerifiedFile backup = VerifiedFile.of(file, source);
        RunningRestore restore = new RunningRestore(node, file, options, progress);
        RestorePlan plan = restore.plan(command.timeout(CALL_TIMEOUT));
        List<String> changes = restore.changes(plan);
        if (dryRun) {
            progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));
            printDryRun(plan, backup, changes, KeyPreview.ofRunning(command, node, file, true));
            return ExitCode.OK;
        }
        KeyPreview.ofRunning(command, node, file, false).print(progress);
        changes.forEach(progress::say);
        Confirmation.ask(
                command,
                "Replace the " + KeyPreview.keys(plan.currentKeys()) + " of the running cluster with the data in "
                        + source + "?");
        long revision = restore.upload(command.timeout(DEFAULT_TIMEOUT));
        progress.done("backup restored", BackupCommand.describe(backup));
        report(revision, plan, backup, changes);
        return ExitCode.OK;
    }

    private void printDryRun(RestorePlan plan, VerifiedFile backup, List<String> changes, KeyPreview preview)
            throws IOException {
        boolean countable = !EtcdSnapshot.isEtcdSnapshot(file);
        long keys = countable ? BackupFiles.keys(file) : 0;
        progress.say("Would replace the " + KeyPreview.keys(plan.currentKeys())
                + " of the running cluster, at revision "
                + plan.currentRevision() + ", with " + (countable ? "the " + keys : "those") + " in the backup ("
                + Sizes.format(backup.bytes()) + "), on all nodes. Writes after revision " + backup.revision()
                + " would be lost. Revisions would continue at about " + plan.revision()
                + ", and older revisions would count as compacted.");
        preview.print(progress);
        changes.forEach(progress::say);
        progress.say("Nothing was changed.");
        Restored restored = new Restored(
                true, plan.revision(), backup.revision(), plan.currentRevision(), plan.currentKeys(), changes);
        progress.lastStep(
                "Restoration", new Planned(restored, countable ? (Long) keys : null, backup.bytes(), preview));
    }

    private void report(long revision, RestorePlan plan, VerifiedFile backup, List<String> changes) {
        progress.say("The cluster continues at revision " + revision + ".");
        progress.say("Each node saved the previous data as a backup in its data directory: db/before-" + revision
                + ".db. To undo this restore, restore that file. The last three such backups are kept.");
        progress.lastStep(
                "Restoration",
                new Restored(false, revision, backup.revision(), plan.currentRevision(), plan.currentKeys(), changes));
        if (command.global.output == OutputForm.QUIET) {
            command.out().println(revision);
        }
    }
}
