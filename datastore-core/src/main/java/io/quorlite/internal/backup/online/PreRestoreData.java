package io.quorlite.internal.backup.online;

import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.kvstore.file.ReplacedDatabases;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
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

    private final Path database;
    private final BackupCalls backups;
    private final Executor executor;

    /**
     * Creates the converter of database files that a restore replaced.
     *
     * @param database the path of the member's current database
     * @param executor runs the slow conversions to backup files
     */
    PreRestoreData(Path database, BackupCalls backups, Executor executor) {
        this.database = database;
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

    private void convert() {
        try {
            removeOldest(ReplacedDatabases.of(database)); // replaced database files pile up if conversions keep failing
            for (Path replaced : ReplacedDatabases.of(database)) {
                convert(replaced);
            }
            removeOldest(ReplacedDatabases.backups(database));
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "cannot convert the pre-restore data to a backup; the data is intact, and the next start retries",
                    e);
        }
    }

    private void convert(Path replaced) throws IOException {
        Path backup = ReplacedDatabases.backupOf(database, ReplacedDatabases.revisionAfter(replaced));
        if (Files.notExists(backup)) {
            StoreFile.rollBackInterrupted(replaced);
            StoreFile.recordAuthState(replaced);
            Throttle throttle = backups.throttle();
            int hash = StoreFile.hash(replaced, throttle).hash();
            BackupFiles.write(
                    replaced,
                    ReplacedDatabases.databasesOf(replaced),
                    backup,
                    backups.describe(StoreFile.position(replaced), hash),
                    throttle);
            log.info("saved the pre-restore data as the backup {}", backup);
        }
        ReplacedDatabases.delete(replaced);
    }

    private static void removeOldest(List<Path> files) throws IOException {
        for (Path file : files.subList(0, Math.max(0, files.size() - KEPT_MAX))) {
            ReplacedDatabases.delete(file);
            log.info("deleted the old pre-restore data {}: only the newest {} are kept", file, KEPT_MAX);
        }
    }
}
