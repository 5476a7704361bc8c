package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.NodePassphrase;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.data.ClusterDatabase;
import io.quorlite.agent.cli.data.DatabaseCommands;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.restore.ChangeSummary;
import io.quorlite.agent.data.restore.DatabasePlan;
import io.quorlite.agent.data.restore.KeyWriter;
import io.quorlite.agent.data.restore.PartialRestorer;
import io.quorlite.agent.data.restore.RestoreTarget;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.sql.databases.SqliteFile;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Inlined;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The preview, the question and the result of one {@link PartialRestorer}. */
final class PartialRestoreDialog {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final RestoreCommand command;
    private final PartialRestore options;
    private final String source;

    private final ProgressLines progress;

    /**
     * The result of a partial restore.
     *
     * @param backupRevision null with {@code --undo}
     * @param writes null if nothing was written
     */
    record Result(
            boolean dryRun,
            @Nullable Long backupRevision,
            ChangeSummary keyChanges,
            List<String> warnings,
            List<DatabaseChange> databases,
            @Nullable Writes writes) {}

    record DatabaseChange(String action, String name) {}

    /** @param undoFile null with {@code --no-undo} */
    record Writes(@Nullable String undoFile, KeyWriter.Outcome keyWrites) implements Inlined {}

    PartialRestoreDialog(RestoreCommand command, PartialRestore options, String source) {
        this.command = command;
        this.options = options;
        this.source = source;

        this.progress = new ProgressLines(command);
    }

    static RestoreTarget target(AgentCommand command) {
        return new RestoreTarget(AdminClients.open(command), command.timeout(CALL_TIMEOUT));
    }

    ExitCode run(Path file, boolean dryRun) throws IOException, SQLException, InterruptedException {

        try (PartialRestorer restorer = new PartialRestorer(
                AdminClients.open(command),
                name -> ClusterDatabase.source(command, name, true),
                command.force || command.otherCluster,
                command::timeout,
                progress)) {
            Long backupRevision = null;
            if (options.undo) {
                restorer.planUndo(file, KeyPreview.counter(progress));
            } else {
                backupRevision = plan(file, restorer);
            }
            if (!options.whileTerminating && !command.force) {
                restorer.requireNotTerminating();
            }
            ChangeSummary summary = restorer.keyChanges();
            preview(summary, restorer.databaseChanges());
            Writes writes = null;
            if (dryRun || (summary.total() == 0 && restorer.databaseChanges().isEmpty())) {
                progress.say("Nothing was changed.");
            } else {
                Confirmation.ask(command, question(summary, restorer.databaseChanges()));
                writes = apply(restorer);
            }
            List<DatabaseChange> changes = restorer.databaseChanges().stream()
                    .map(step -> new DatabaseChange(step.action(), step.name()))
                    .toList();
            progress.lastStep(
                    "PartialRestoration",
                    new Result(dryRun, backupRevision, summary, summary.volumeWarnings(), changes, writes));
            return writes == null || writes.keyWrites().written() == summary.total()
                    ? ExitCode.OK
                    : ExitCode.of(ErrorKind.DEGRADED);
        } finally {
            progress.endLine();
        }
    }

    /** Plans the restore of the selected part of a backup, and returns the backup's revision. */
    private long plan(Path file, PartialRestorer restorer) throws IOException, SQLException {
        VerifiedFile backup = restorer.verify(file, source);
        progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));
        for (String name : options.databases) {
            restorer.planDatabase(file, name, Objects.requireNonNullElse(options.newName, name));
        }
        restorer.planKeys(file, options.keys(), !options.noDelete, KeyPreview.counter(progress));
        return backup.revision();
    }

    private void preview(ChangeSummary keys, List<DatabasePlan.Step> databases) {

        if (keys.total() > 0
                || !options.prefixes.isEmpty()
                || !options.singleKeys.isEmpty()
                || !options.namespaces.isEmpty()) {
            KeyPreview.of(keys).print(progress);
        }
        if (keys.deleted() > 0 && !options.undo) {
            progress.say("To keep the keys that were created after the backup, add --no-delete.");
        }
        keys.volumeWarnings().forEach(warning -> progress.say("WARNING: " + warning));
        databases.forEach(step -> progress.say("The restore " + describe(step) + "."));
    }

    private static String describe(DatabasePlan.Step step) {
        SqliteFile content = step.content();
        String database = " the SQL database " + step.name();
        return content == null
                ? "DROPS" + database
                : (step.exists() ? "REPLACES" : "creates") + database + ", with "
                        + DatabaseCommands.summary(content.rowCounts());
    }

    private String question(ChangeSummary keys, List<DatabasePlan.Step> databases) {
        List<String> actions = new ArrayList<>();
        if (keys.created() + keys.changed() > 0) {
            actions.add("write " + KeyPreview.keys(keys.created() + keys.changed()));
        }
        if (keys.deleted() > 0) {
            actions.add("DELETE " + KeyPreview.keys(keys.deleted()));
        }
        databases.forEach(step -> actions.add(step.action() + " the database " + step.name()));
        return "Restore from " + source + ", and " + String.join(", ", actions) + " in the running cluster?";
    }

    private Writes apply(PartialRestorer restorer) throws IOException, SQLException, InterruptedException {
        String undoFile = options.noUndo ? null : restorer.saveUndo(options.undoDirectory);
        if (undoFile != null && command.global.output == OutputForm.QUIET) {
            command.out().println(undoFile);
        }
        String undo = undoFile == null ? "" : undoHint(undoFile);

        KeyWriter.Outcome outcome;
        try {
            outcome = restorer.write();
        } catch (AgentException e) {
            throw new AgentException(
                    e.kind(),
                    e.code(),
                    Advice.of(e),
                    Advice.of(
                            (e.hint().isEmpty() ? "" : Advice.of(e.hint(), "\n")),
                            "The restore may be incomplete. To finish it, run the same command again."
                                    + (undo.isEmpty() ? "" : "\n" + undo)));
        }

        if (outcome.conflicts() > 0) {
            progress.say(
                    "Skipped " + KeyPreview.keys(outcome.conflicts())
                            + " that another client wrote during the restore. To restore these too, run the same command again:");
            KeyPreview.list(progress, outcome.conflictKeys(), outcome.conflicts());
        }
        if (outcome.tooLarge() > 0) {
            progress.say("Skipped " + KeyPreview.keys(outcome.tooLarge())
                    + " above the node's size limit. Raise the setting " + SettingKey.MAX_REQUEST_BYTES.path()
                    + " on all nodes, and run the same command again:");
            KeyPreview.list(progress, outcome.tooLargeKeys(), outcome.tooLarge());
        }
        if (!undo.isEmpty()) {
            progress.say(undo);
        }
        return new Writes(undoFile, outcome);
    }

    private String undoHint(String file) {
        // the undo saves a plain file too, for which a node with a passphrase requires a directory
        boolean encrypts =
                !NodePassphrase.setting(command, AdminClients.open(command)).isEmpty();
        return "To undo this restore: " + command.suggest("restore") + " --undo " + Step.quoted(file)
                + (encrypts
                        ? " --undo-dir "
                                + Step.quoted(
                                        options.undoDirectory.toAbsolutePath().toString())
                        : "");
    }
}
