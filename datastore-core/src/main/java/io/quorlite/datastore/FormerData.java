package io.quorlite.datastore;

import io.quorlite.backup.BackupFile;
import io.quorlite.history.FormerDatabases;
import io.quorlite.history.StoreFile;
import io.quorlite.sqlite.Pace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data that backups took the place of. It is kept as it was at once, and then made into a backup itself, which can be
 * restored like any other. Where that is cut short, the next start goes on with it. Thread-safe.
 */
final class FormerData {
    /** Whoever restores the wrong backup, and then another wrong one, still has what was there at first. */
    static final int KEPT_MAX = 3;

    private static final Logger log = LoggerFactory.getLogger(FormerData.class);

    private final Path database;
    private final BackupCalls backups;
    private final Executor executor;

    /** @param executor for what takes long */
    FormerData(Path database, BackupCalls backups, Executor executor) {
        this.database = database;
        this.backups = backups;
        this.executor = executor;
    }

    /** Makes backups of what there is; nothing where there is nothing. */
    void keepLater() {
        try {
            if (!FormerDatabases.of(database).isEmpty()) {
                executor.execute(this::keep);
            }
        } catch (RejectedExecutionException e) {
            log.info("the data of before the restore becomes a backup after the next start");
        } catch (IOException e) {
            log.warn("cannot look for former data beside {}", database, e);
        }
    }

    private void keep() {
        try {
            removeOldest(FormerDatabases.of(database)); // where no backup could be made of them, time and again
            for (Path former : FormerDatabases.of(database)) {
                keep(former);
            }
            removeOldest(FormerDatabases.backups(database));
        } catch (IOException | RuntimeException e) {
            log.warn("the data of before the restore is whole, and no backup yet; the next start tries again", e);
        }
    }

    private void keep(Path former) throws IOException {
        Path backup = FormerDatabases.backupOf(database, FormerDatabases.revisionAfter(former));
        if (Files.notExists(backup)) {
            StoreFile.settle(former);
            StoreFile.recordAuthState(former);
            Pace pace = backups.pace();
            int hash = StoreFile.hash(former, pace).hash();
            BackupFile.write(
                    former,
                    FormerDatabases.databasesOf(former),
                    backup,
                    backups.describe(StoreFile.position(former), hash),
                    pace);
            log.info("the data of before the restore is in the backup {}", backup);
        }
        FormerDatabases.delete(former);
    }

    private static void removeOldest(List<Path> files) throws IOException {
        for (Path file : files.subList(0, Math.max(0, files.size() - KEPT_MAX))) {
            FormerDatabases.delete(file);
            log.info("removed {}: it was older than {} others", file, KEPT_MAX);
        }
    }
}
