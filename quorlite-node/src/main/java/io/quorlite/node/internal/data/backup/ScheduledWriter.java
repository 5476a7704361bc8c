package io.quorlite.node.internal.data.backup;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Writes one scheduled backup to its directory or S3 prefix, and deletes the backups that it supersedes. */
final class ScheduledWriter {
    private static final Logger LOG = Loggers.getLogger(BackupScheduler.class);

    /**
     * The maximum number of attempts to start a scheduled backup, which is rejected while a manual backup is in
     * progress.
     */
    private static final int BUSY_ATTEMPTS_MAX = 20;

    private static final long BUSY_RETRY_SECONDS = 30;

    private final MemberStore store;
    private final Path staging;
    private final BackupCatalog catalog;
    private final ScheduledFiles files;

    /**
     * A backup that is stored and verified.
     *
     * @param bytes the stored size
     */
    record Written(String name, long revision, long bytes) {}

    ScheduledWriter(MemberStore store, Path staging, BackupCatalog catalog) {
        this.store = store;
        this.staging = staging;
        this.catalog = catalog;
        this.files = new ScheduledFiles(catalog, store.status().clusterId());
    }

    /** Writes a backup. The plaintext of an encrypted backup exists only in the staging directory. */
    Written write(Packing packing) throws IOException, InterruptedException {
        String name = files.next(Instant.now(), packing.suffix());
        try {
            files.discardAbandonedUploads(Instant.now());
        } catch (IOException e) { // for example without the permission to list uploads
            LOG.warn("cannot delete the remains of earlier backups: {}", ErrorTranslator.describe(e));
        }
        BackupWriter writer = new BackupWriter(
                this::backUp, packing, () -> Throttle.whileWriting(store::revision), (phase, text, done, total) -> {});
        Path file = catalog.file(name);
        if (file != null) {
            return new Written(name, writer.write(staging, file).revision(), Files.size(file));
        }
        Path packed = staging.resolve("backup-to-upload");
        try {
            Files.deleteIfExists(packed);
            long revision = writer.write(staging, packed).revision();
            catalog.upload(name, packed, bytes -> {});
            return new Written(name, revision, Files.size(packed));
        } finally {
            Files.deleteIfExists(packed);
        }
    }

    private void backUp(Path file) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                var unused = store.backup(file);
                return;
            } catch (DatastoreException e) {
                if (e.kind() != DatastoreException.Kind.OVERLOADED || attempt == BUSY_ATTEMPTS_MAX) {
                    throw e;
                }
                TimeUnit.SECONDS.sleep(BUSY_RETRY_SECONDS);
            }
        }
    }

    /** Compares the stored backups with the cluster's data. */
    ScheduledFiles.Survey survey() throws IOException {
        return files.survey(() -> {
            var unused = DatastoreWaits.awaitOrThrowIo(store.system().sync(), "reading the list of backups");
            return BackupLineage.of(store.system());
        });
    }

    /**
     * Deletes old backups, and passes the survey of all backups to {@code surveyed}. Only logs a failure, because the
     * new backup has succeeded.
     */
    void prune(int keep, Written newest, Consumer<ScheduledFiles.Survey> surveyed) {
        try {
            ScheduledFiles.Survey survey = survey();
            surveyed.accept(survey);
            files.prune(keep, newest.name(), survey);
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "cannot delete old backups in the directory of {}: {}",
                    catalog.target().location(newest.name()),
                    ErrorTranslator.describe(e));
        }
    }
}
