package io.quorlite.agent.data.restore;

import io.quorlite.agent.admin.operations.Downloads;
import io.quorlite.agent.data.keys.FileKeys;
import io.quorlite.agent.data.keys.KeyFiles;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.sql.databases.ImportProgress;
import io.quorlite.agent.sql.databases.Transfer;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.DatabaseRoutes;
import io.quorlite.node.internal.data.backup.VerifiedFile;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The steps of a partial restore: plan it from a backup or an undo file, save the data that it replaces, and write. Not
 * thread-safe.
 */
public final class PartialRestorer implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(6);

    private final AdminClient node;
    private final Function<String, QuorliteDataSource> sources;
    private final boolean otherCluster;
    private final UnaryOperator<Duration> timeouts;
    private final ProgressListener progress;
    private final ScratchSpace scratch = ScratchSpace.ofSqlite(System.getenv());
    private final RestoreTarget target;
    private final DatabasePlan databases;
    private final KeyPlan keys;

    /**
     * Begins an empty plan.
     *
     * @param sources connects to an SQL database of the cluster, and creates it if necessary
     * @param otherCluster whether the data may come from another cluster
     * @param timeouts returns the timeout to use in place of a default
     */
    public PartialRestorer(
            AdminClient node,
            Function<String, QuorliteDataSource> sources,
            boolean otherCluster,
            UnaryOperator<Duration> timeouts,
            ProgressListener progress)
            throws IOException, SQLException {
        this.node = node;
        this.sources = sources;
        this.otherCluster = otherCluster;
        this.timeouts = timeouts;
        this.progress = progress;
        this.target = new RestoreTarget(node, timeouts.apply(CALL_TIMEOUT));
        this.databases = new DatabasePlan(
                node.get(DatabaseRoutes.PATH, DatabaseRoutes.Names.class, timeouts.apply(CALL_TIMEOUT))
                        .databases(),
                scratch);
        this.keys = new KeyPlan(target, scratch);
    }

    /** Checks that a plain backup or an etcd snapshot is intact, and may be restored into this cluster. */
    public VerifiedFile verify(Path file, String source) throws IOException {
        VerifiedFile backup = VerifiedFile.of(file, source);
        if (!EtcdSnapshot.isEtcdSnapshot(file)) {
            requireSameCluster(BackupFiles.read(file).clusterId());
        }
        return backup;
    }

    public void planDatabase(Path file, String name, String newName) throws IOException, SQLException {
        try (TemporaryDirectory directory = TemporaryDirectory.in(scratch.directory())) {
            databases.addFromBackup(file, name, newName, directory.path());
        }
    }

    /** @param counter is called for each key that is compared */
    public void planKeys(Path file, KeySelection selection, boolean deletes, Runnable counter)
            throws IOException, SQLException {
        try (FileKeys wanted = KeyFiles.ofFile(file, "")) {
            keys.compare(wanted, selection, deletes, counter);
        }
    }

    public void planUndo(Path file, Runnable counter) throws IOException, SQLException {
        try (UndoFile undo = UndoFile.open(file)) {
            requireSameCluster(undo.clusterId());
            undo.copyDatabasesTo(databases);
            keys.compare(undo, counter);
        }
    }

    public ChangeSummary keyChanges() {
        return keys.summary();
    }

    public List<DatabasePlan.Step> databaseChanges() {
        return databases.steps();
    }

    /** Refuses data from another cluster. The ID is 0 if the data was converted from an etcd snapshot. */
    private void requireSameCluster(long clusterId) {
        if (clusterId != 0 && !otherCluster && clusterId != target.clusterId()) {
            throw RunningRestore.otherCluster();
        }
    }

    /** Refuses a namespace that Kubernetes is deleting, now or in the backup. */
    public void requireNotTerminating() {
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
                ErrorKind.REFUSED_UNSAFE,
                "NAMESPACE_TERMINATING",
                "Refused: the namespace " + namespaces.iterator().next() + " " + problem + ".",
                advice + " To override: --while-terminating");
    }

    /** Saves the data that the restore replaces, and returns the undo file's path. */
    public String saveUndo(Path directory) throws InterruptedException {
        Path file;
        try (UndoWriter undo = UndoWriter.in(directory, Instant.now(), target.clusterId())) {
            keys.saveTo(undo);
            for (DatabasePlan.Step step : databases.steps()) {
                if (step.exists()) {
                    Downloads.database(
                            node,
                            DatabaseRoutes.fileOf(step.name(), false, true),
                            undo.addDatabase(step.name()),
                            timeouts.apply(TRANSFER_TIMEOUT),
                            progress);
                } else {
                    undo.addMissingDatabase(step.name());
                }
            }
            file = undo.finish();
        } catch (IOException | SQLException | AgentException e) {
            AgentException cause = ErrorTranslator.toAgentException(e);
            throw new AgentException(
                    cause.kind(),
                    "UNDO_NOT_SAVED",
                    "Nothing was changed, because the data that the restore replaces cannot be saved: "
                            + cause.getMessage(),
                    "Choose another directory with --undo-dir, or add --no-undo.");
        }
        progress.done("undo saved", file.toString());

        return file.toString();
    }

    /** Writes the planned keys, and then the databases. */
    public KeyWriter.Outcome write() throws IOException, SQLException, InterruptedException {
        long total = keys.summary().total();
        KeyWriter.Outcome outcome = keys.write(sent -> progress.inProgress(
                "write", String.format(Locale.ROOT, "writing keys: %,d / %,d", sent, total), sent, total));
        if (total > 0) {
            progress.done("keys restored", outcome.written() + " of " + total);
        }
        databases.steps().forEach(this::restore);
        return outcome;
    }

    private void restore(DatabasePlan.Step step) {
        if (step.content() == null) {
            var unused = node.call("DELETE", DatabaseRoutes.pathOf(step.name()), null, timeouts.apply(CALL_TIMEOUT));
            progress.done("database dropped", step.name());
            return;
        }
        try (Transfer transfer =
                new Transfer(step.content(), sources.apply(step.name()), new ImportProgress(progress))) {
            transfer.replace();
        }
        progress.done("database restored", step.name());
    }

    @Override
    public void close() throws IOException, SQLException {
        try (keys) {
            databases.close();
        }
    }
}
