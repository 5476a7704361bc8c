package io.quorlite.agent.cli.backup;

import io.quorlite.agent.admin.routes.DatabaseRoutes;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.data.ClusterDatabase;
import io.quorlite.agent.cli.data.DatabaseCommands;
import io.quorlite.agent.cli.data.KeySources;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.data.backup.VerifiedFile;
import io.quorlite.agent.data.keys.FileKeys;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.data.restore.ChangeSummary;
import io.quorlite.agent.data.restore.DatabasePlan;
import io.quorlite.agent.data.restore.KeyPlan;
import io.quorlite.agent.data.restore.KeyWriter;
import io.quorlite.agent.data.restore.RestoreTarget;
import io.quorlite.agent.data.restore.RunningRestore;
import io.quorlite.agent.data.restore.UndoFile;
import io.quorlite.agent.data.restore.UndoWriter;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.TemporaryDirectory;
import io.quorlite.agent.sql.databases.SqliteFile;
import io.quorlite.agent.sql.databases.Transfer;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ErrorTranslator;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.error.Suggestion;
import io.quorlite.agent.support.http.Inlined;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of a partial restore: compares, shows the preview, asks, saves the undo file, and writes. */
final class PartialRestoreSteps {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final RestoreCommand command;
    private final PartialRestore options;
    private final String source;
    private final RestoreTarget target;
    private final ProgressLines progress;
    private final ScratchSpace scratch = ScratchSpace.ofSqlite(System.getenv());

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

    PartialRestoreSteps(RestoreCommand command, PartialRestore options, String source) {
        this.command = command;
        this.options = options;
        this.source = source;
        this.target = target(command);
        this.progress = new ProgressLines(command);
    }

    static RestoreTarget target(AgentCommand command) {
        return new RestoreTarget(AdminClients.open(command), command.timeout(CALL_TIMEOUT));
    }

    ExitCode run(Path file, boolean dryRun) throws IOException, SQLException, InterruptedException {

        try (KeyPlan keys = new KeyPlan(target, scratch);
                DatabasePlan databases = new DatabasePlan(ClusterDatabase.names(command), scratch)) {
            Long backupRevision = null;
            if (options.undo) {
                planUndo(file, keys, databases);
            } else {
                backupRevision = plan(file, keys, databases);
            }
            requireNotTerminating(keys);
            ChangeSummary summary = keys.summary();
            preview(summary, databases.steps());
            Writes writes = null;
            if (dryRun || (summary.total() == 0 && databases.steps().isEmpty())) {
                progress.say("Nothing was changed.");
            } else {
                Confirmation.ask(command, question(summary, databases.steps()));
                writes = apply(keys, databases.steps());
            }
            List<DatabaseChange> changes = databases.steps().stream()
                    .map(step -> new DatabaseChange(step.action(), step.name()))
                    .toList();
            progress.lastStep(
                    "PartialRestoration",
                    new Result(dryRun, backupRevision, summary, summary.volumeWarnings(), changes, writes));
            return writes == null || writes.keyWrites().written() == summary.total() ? ExitCode.OK : ExitCode.DEGRADED;
        } finally {
            progress.endLine();
        }
    }

    /** Plans the restore of a part of a backup, and returns the backup's revision. */
    private long plan(Path file, KeyPlan keys, DatabasePlan databases) throws IOException, SQLException {
        VerifiedFile backup = VerifiedFile.of(file, source);
        if (!EtcdSnapshot.isEtcdSnapshot(file)) {
            requireSameCluster(BackupFiles.read(file).clusterId());
        }
        progress.done("backup is whole", "backup verified", BackupCommand.describe(backup));

        for (String name : options.databases) {
            try (TemporaryDirectory directory = TemporaryDirectory.in(scratch.directory())) {
                databases.addFromBackup(
                        file, name, Objects.requireNonNullElse(options.newName, name), directory.path());
            }
        }
        try (FileKeys wanted = KeySources.ofFile(file, "")) {
            keys.compare(wanted, options.keys(), !options.noDelete, KeyPreview.counter(progress));
        }
        return backup.revision();
    }

    private void planUndo(Path file, KeyPlan keys, DatabasePlan databases) throws IOException, SQLException {
        try (UndoFile undo = UndoFile.open(file)) {
            requireSameCluster(undo.clusterId());
            undo.copyDatabasesTo(databases);
            keys.compare(undo, KeyPreview.counter(progress));
        }
    }

    /** Refuses data from another cluster. The ID is 0 if the data was converted from an etcd snapshot. */
    private void requireSameCluster(long clusterId) {
        if (clusterId != 0 && !command.force && !command.otherCluster && clusterId != target.clusterId()) {
            throw RunningRestore.otherCluster();
        }
    }

    private void requireNotTerminating(KeyPlan keys) {
        if (options.whileTerminating || command.force) {
            return;
        }
        if (!keys.terminatingInBackup().isEmpty()) {
            throw terminating(
                    keys.terminatingInBackup(),
                    "was already being deleted when the backup was made, so Kubernetes would delete it again",
                    "Restore from an earlier backup or time.");
        }
        if (!keys.terminatingNow().isEmpty()) {
            throw terminating(
                    keys.terminatingNow(),
                    "is still being deleted, so Kubernetes could delete the restored objects",
                    "Wait until the namespace is gone, or stop every kube-controller-manager during the restore.");
        }
    }

    private static AgentException terminating(Set<String> namespaces, String problem, String advice) {
        return new AgentException(
                ExitCode.REFUSED_UNSAFE,
                "NAMESPACE_TERMINATING",
                "Refused: the namespace " + namespaces.iterator().next() + " " + problem + ".",
                advice + " To override: --while-terminating");
    }

    private void preview(ChangeSummary keys, List<DatabasePlan.Step> databases) {

        if (keys.total() > 0 || !options.prefixes.isEmpty() || !options.namespaces.isEmpty()) {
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

    private Writes apply(KeyPlan keys, List<DatabasePlan.Step> databases)
            throws IOException, SQLException, InterruptedException {
        String undoFile = options.noUndo ? null : saveUndo(keys, databases);
        String undo = undoFile == null ? "" : undoHint(undoFile);
        long total = keys.summary().total();
        KeyWriter.Outcome outcome;
        try {
            outcome = keys.write(sent -> progress.inProgress(
                    "write", String.format(Locale.ROOT, "writing keys: %,d / %,d", sent, total), sent, total));
            if (total > 0) {
                progress.done("keys restored", outcome.written() + " of " + total);
            }
            databases.forEach(this::restore);
        } catch (AgentException e) {
            throw new AgentException(
                    e.exitCode(),
                    e.code(),
                    String.valueOf(e.getMessage()),
                    (e.hint().isEmpty() ? "" : e.hint() + "\n")
                            + "The restore may be incomplete. To finish it, run the same command again."
                            + (undo.isEmpty() ? "" : "\n" + undo));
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

    /** Saves the data that the restore replaces, and returns the undo file's path. */
    private String saveUndo(KeyPlan keys, List<DatabasePlan.Step> databases) throws InterruptedException {
        Path file;
        try (UndoWriter undo = UndoWriter.in(options.undoDirectory, Instant.now(), target.clusterId())) {
            keys.saveTo(undo);
            for (DatabasePlan.Step step : databases) {
                if (step.exists()) {
                    DatabaseCommands.download(command, step.name(), false, undo.addDatabase(step.name()), progress);
                } else {
                    undo.addMissingDatabase(step.name());
                }
            }
            file = undo.finish();
        } catch (IOException | SQLException | AgentException e) {
            AgentException cause = ErrorTranslator.toAgentException(e);
            throw new AgentException(
                    cause.exitCode(),
                    "UNDO_NOT_SAVED",
                    "Nothing was changed, because the data that the restore replaces cannot be saved: "
                            + cause.getMessage(),
                    "Choose another directory with --undo-dir, or add --no-undo.");
        }
        progress.done("undo saved", file.toString());

        if (command.global.output == OutputForm.QUIET) {
            command.out().println(file);
        }
        return file.toString();
    }

    private String undoHint(String file) {
        // append the path after calling hint(), which could otherwise insert options such as --data-dir into the path
        return command.hint("To undo this restore: node-agent restore") + " --undo " + Suggestion.quoted(file);
    }

    private void restore(DatabasePlan.Step step) {
        if (step.content() == null) {
            var unused = AdminClients.open(command)
                    .call("DELETE", DatabaseRoutes.pathOf(step.name()), null, command.timeout(CALL_TIMEOUT));
            progress.done("database dropped", step.name());
            return;
        }
        try (Transfer transfer = new Transfer(
                step.content(),
                ClusterDatabase.source(command, step.name(), true),
                new DatabaseCommands.ImportProgress(progress))) {
            transfer.replace();
        }
        progress.done("database restored", step.name());
    }
}
