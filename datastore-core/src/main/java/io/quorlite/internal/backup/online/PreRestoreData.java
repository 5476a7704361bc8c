package io.quorlite.internal.backup.online;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.health.CorruptRows;
import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.kvstore.file.ReplacedDatabases;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.salvage.SalvagedStore;
import io.quorlite.internal.storage.directory.DataDirectory;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Preserves the data that an online restore replaced, so that the restore can be undone. The restore keeps the old
 * database file as it is; this class later converts the file to a regular backup. An interrupted conversion resumes
 * after the next start. Thread-safe.
 */
public final class PreRestoreData {
    /**
     * The number of backups of replaced data that are kept, so that the original data survives two mistaken restores in
     * a row.
     */
    public static final int KEPT_MAX = 3;

    private static final Logger log = Loggers.getLogger(PreRestoreData.class);

    private static final int NAMED_MAX = 20;

    private final DataDirectory directory;
    private final Path database;
    private final BackupCalls backups;
    private final Executor executor;
    // By revision, for the few old files that are kept: the data that a partial backup lacks, and why a conversion
    // failed.
    private final Map<Long, String> losses = new ConcurrentHashMap<>();
    private final Map<Long, String> failures = new ConcurrentHashMap<>();
    private volatile CompletableFuture<?> hungStatements = CompletableFuture.allOf();

    /** The progress of the backup that undoes a restore. */
    public enum State {
        SAVING,
        SAVED,
        PARTIAL,
        FAILED
    }

    /**
     * The backup that undoes a restore.
     *
     * @param file the backup's path in the data directory, once that file exists; otherwise empty
     * @param problem the data that a partial backup lacks, or the reason of a failure; otherwise empty
     */
    public record Outcome(State state, String file, String problem) {}

    /**
     * Creates the converter of database files that a restore replaced.
     *
     * @param executor runs the slow conversions to backup files
     */
    PreRestoreData(DataDirectory directory, BackupCalls backups, Executor executor) {
        this.directory = directory;
        this.database = directory.database();
        this.backups = backups;
        this.executor = executor;
    }

    /** Starts converting the database files that online restores have replaced into backup files, in the background. */
    public void convertInBackground() {
        try {
            if (!ReplacedDatabases.of(database).isEmpty()) {
                executor.execute(this::convert);
            }
        } catch (RejectedExecutionException e) {
            log.info("the member is closing; the pre-restore data will be converted to a backup after the next start");
        } catch (IOException e) {
            log.warn("cannot list the pre-restore database files next to {}", database, e);
        }
    }

    /**
     * Repeats the conversion after {@code released} completes, because a hung SQL statement locks an old file until
     * then.
     */
    public void retryAfter(CompletableFuture<?> released) {
        if (!released.isDone()) {
            hungStatements = released;
            var unused = released.thenRun(this::convertInBackground);
        }
    }

    /** Returns the state of the backup of the data that the restore to {@code revision} replaced. */
    public Outcome outcome(long revision) {
        // A conversion deletes the old file last, so check that file first.
        boolean pending = Files.exists(ReplacedDatabases.nameOf(database, revision));
        Path backup = existingBackup(revision);
        if (backup != null) {
            String file = "db/" + backup.getFileName();
            return backup.equals(ReplacedDatabases.backupOf(database, revision))
                    ? new Outcome(State.SAVED, file, "")
                    : new Outcome(State.PARTIAL, file, losses.getOrDefault(revision, "see the node's log"));
        }
        String failure = pending ? failures.get(revision) : "the member has no data from before that restore";
        return failure == null ? new Outcome(State.SAVING, "", "") : new Outcome(State.FAILED, "", failure);
    }

    private @Nullable Path existingBackup(long revision) {
        return Stream.of(
                        ReplacedDatabases.backupOf(database, revision),
                        ReplacedDatabases.partialBackupOf(database, revision))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    private void convert() {
        try {
            removeOldest(ReplacedDatabases.of(database)); // replaced database files pile up if conversions keep failing
            List<Path> kept = ReplacedDatabases.of(database);
            List<Long> revisions =
                    kept.stream().map(ReplacedDatabases::revisionAfter).toList();
            losses.keySet().retainAll(revisions);
            failures.keySet().retainAll(revisions);
            kept.forEach(this::convert);
            removeOldest(ReplacedDatabases.backups(database));
        } catch (IOException e) {
            log.warn("cannot list or delete the pre-restore data next to {}", database, e);
        }
    }

    private void convert(Path replaced) {
        long revision = ReplacedDatabases.revisionAfter(replaced);
        try {
            if (existingBackup(revision) == null) {
                try {
                    StoreFile.rollBackInterrupted(replaced);
                    write(replaced, replaced, List.of());
                } catch (CorruptDatabaseException e) {
                    log.warn("salvaging the pre-restore data: {}", e.getMessage());
                    salvage(replaced);
                }
            }
            if (Files.exists(ReplacedDatabases.backupOf(
                    database, revision))) { // a partial backup does not replace the old files
                ReplacedDatabases.delete(replaced);
            }
        } catch (IOException | RuntimeException e) {
            String retry = hungStatements.isDone()
                    ? "the next start retries"
                    : "the member retries after its hung SQL statement returns, or at the next start";
            failures.put(revision, e.getMessage() + ". The old files are kept as " + replaced + "*, and " + retry);
            log.warn("cannot convert {} to a backup; the file is kept, and {}", replaced, retry, e);
        }
    }

    /**
     * Saves the intact keys. Corruption is a common reason for a restore, and the newest writes may exist nowhere else.
     */
    private void salvage(Path replaced) throws IOException {
        Path copy = directory.staging().resolve("pre-restore.db");
        try {
            SalvagedStore salvaged = SalvagedStore.withoutLostKeys(replaced, copy);
            var unused = ClusterReassignment.reassign(copy, directory.identity().clusterId());
            List<String> lost = new ArrayList<>();
            salvaged.lostValues().entrySet().stream()
                    .limit(NAMED_MAX)
                    .forEach(key -> lost.add(CorruptRows.describe(key.getKey().unsafeArray(), key.getValue())));
            if (salvaged.lostValues().size() > NAMED_MAX) {
                lost.add((salvaged.lostValues().size() - NAMED_MAX) + " more keys");
            }
            if (salvaged.unidentified() != 0) {
                lost.add("records whose names are lost too, so keys may be missing or outdated");
            }
            write(copy, replaced, lost);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /**
     * Writes a backup of the key-value database {@code keys}, and of the SQL databases that were kept with
     * {@code replaced}.
     */
    private void write(Path keys, Path replaced, List<String> lostKeys) throws IOException {
        StoreFile.recordAuthState(keys);
        Throttle throttle = backups.throttle();
        int hash = StoreFile.hash(keys, throttle).hash();
        long revision = ReplacedDatabases.revisionAfter(replaced);
        List<String> lost = new ArrayList<>(lostKeys);
        lost.addAll(ReplacedSqlFiles.setCorruptAside(
                ReplacedDatabases.databasesOf(replaced), StoreFile.records(keys), throttle));
        Path backup = ReplacedDatabases.backupOf(database, revision);
        if (!lost.isEmpty()) {
            backup = ReplacedDatabases.partialBackupOf(database, revision);
            losses.put(revision, String.join(", ", lost));
            log.warn("the backup of the pre-restore data lacks {}", lost);
        }
        BackupFiles.write(
                keys,
                ReplacedDatabases.databasesOf(replaced),
                backup,
                backups.describe(StoreFile.position(keys), hash),
                throttle);
        log.info("saved the pre-restore data as the backup {}", backup);
    }

    private static void removeOldest(List<Path> files) throws IOException {
        for (Path file : files.subList(0, Math.max(0, files.size() - KEPT_MAX))) {
            ReplacedDatabases.delete(file);
            log.info("deleted the old pre-restore data {}: only the newest {} are kept", file, KEPT_MAX);
        }
    }
}
