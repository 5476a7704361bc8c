package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.restore.RunningRestore;
import io.quorlite.agent.data.restore.UndoBackup;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.internal.RestorePlan;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.data.restore.RecoverySequence;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.http.Inlined;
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

    private static final Duration UNDO_TIMEOUT = Duration.ofMinutes(10);

    private final AgentCommand command;
    private final AdminClient node;
    private final String source;
    private final DecryptedFile opened;
    private final Path file;
    private final ProgressLines progress;

    record Restored(
            boolean dryRun,
            long revision,
            long backupRevision,
            long replacedRevision,
            long replacedKeys,
            List<String> changes,
            List<String> notCarried,
            @Nullable String undoFile)
            implements Inlined {}

    /** @param keys the number of keys in the backup; null for an etcd snapshot */
    record Planned(Restored restored, @Nullable Long keys, long bytes, KeyPreview preview) {}

    /**
     * Prepares an online restore of one backup file.
     *
     * @param source the backup as the user gave it, for messages
     * @param opened the file to upload: the backup itself or its decrypted copy
     */
    ClusterRestore(AgentCommand command, String source, DecryptedFile opened) {
        this.command = command;
        this.node = AdminClients.open(command);
        this.source = source;
        this.opened = opened;
        this.file = opened.file();
        this.progress = new ProgressLines(command);
    }

    ExitCode run(boolean dryRun, RestoreOptions options) throws IOException, InterruptedException {
        VerifiedFile backup = VerifiedFile.of(file, source);
        RunningRestore restore = new RunningRestore(node, opened, options, command::timeout, progress);
        RecoverySequence.Report report = RecoverySequence.run(restore, () -> !dryRun && confirm(restore));
        if (dryRun) {
            progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));
            printDryRun(
                    restore.plan(), backup, restore.changes(), KeyPreview.ofRunning(command, node, file, true), report);
        } else {
            progress.done("backup restored", BackupCommand.describe(backup));
            report(restore, backup, report);
        }
        return ExitCode.OK;
    }

    /** Shows the effects of the restore. Returns true, or throws if the operator declines. */
    private boolean confirm(RunningRestore restore) throws IOException {
        KeyPreview.ofRunning(command, node, file, false).print(progress);
        restore.changes().forEach(progress::say);
        Confirmation.ask(
                command,
                "Replace the " + KeyPreview.keys(restore.plan().currentKeys())
                        + " of the running cluster with the data in " + source + "?");
        return true;
    }

    private void printDryRun(
            RestorePlan plan,
            VerifiedFile backup,
            List<String> changes,
            KeyPreview preview,
            RecoverySequence.Report report)
            throws IOException {
        boolean countable = !EtcdSnapshot.isEtcdSnapshot(file);
        long keys = countable ? BackupFiles.keys(file) : 0;
        progress.say("Would replace the " + KeyPreview.keys(plan.currentKeys())
                + " of the running cluster, at revision "
                + plan.currentRevision() + ", with " + (countable ? "the " + keys : "those") + " in the backup ("
                + Sizes.format(backup.bytes())
                + "), on all nodes. All writes that the backup lacks would be lost. The cluster would keep its own"
                + " members. Revisions would continue at about "
                + plan.revision()
                + ", and older revisions would count as compacted.");
        preview.print(progress);
        changes.forEach(progress::say);
        progress.say(report.text());
        progress.say("Nothing was changed.");
        Restored restored = new Restored(
                true,
                plan.revision(),
                backup.revision(),
                plan.currentRevision(),
                plan.currentKeys(),
                changes,
                report.notCarried(),
                null);
        progress.lastStep(
                "Restoration", new Planned(restored, countable ? (Long) keys : null, backup.bytes(), preview));
    }

    private void report(RunningRestore restore, VerifiedFile backup, RecoverySequence.Report report)
            throws IOException, InterruptedException {
        long revision = restore.revision();
        RestorePlan plan = restore.plan();
        List<String> changes = restore.changes();
        progress.say("The cluster continues at revision " + revision + ".");
        UndoBackup undo = UndoBackup.await(node, revision, command.timeout(UNDO_TIMEOUT), progress);
        progress.say(undo.text());
        if (restore.replacesUsers()) {
            progress.say(
                    "For an undo that also returns to the former users and authentication setting, add --revert-users.");
        }
        progress.say(report.text());
        progress.lastStep(
                "Restoration",
                new Restored(
                        false,
                        revision,
                        backup.revision(),
                        plan.currentRevision(),
                        plan.currentKeys(),
                        changes,
                        report.notCarried(),
                        undo.file()));
        if (command.global.output == OutputForm.QUIET) {
            command.out().println(revision);
        }
    }
}
