package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.write.ConversionPermit;
import io.quorlite.internal.sql.write.LeaderTransactions;
import io.quorlite.internal.sql.write.ReplicaSettings;
import io.quorlite.internal.sql.write.WritableReplica;
import io.quorlite.internal.sql.write.WriteScheduler;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The components of a database whose file is open.
 *
 * @param readers the read connections for clients
 * @param scheduler the scheduler of the write lock
 * @param leader runs clients' write transactions while this member is the leader
 */
public record OpenDatabase(
        WritableReplica replica, SqlReaders readers, WriteScheduler scheduler, LeaderTransactions leader) {
    private static final Logger log = Loggers.getLogger(OpenDatabase.class);
    private static final String QUARANTINE_SUFFIX = ".damaged";
    private static final List<String> PARTS = List.of("", "-wal");

    /**
     * Opens the database file, creating it if it is missing. A corrupt file is replaced by an empty one, to be rebuilt
     * from the log or a snapshot. The corrupt file is renamed instead of deleted, because a single-node cluster has no
     * other copy.
     *
     * @param checksums the page checksums from the last time that the file was open, or an empty table
     */
    static OpenDatabase open(
            Path file,
            long id,
            Environment environment,
            SqlQuota quota,
            PageChecksums checksums,
            Supplier<ConversionPermit> permit,
            Consumer<Throwable> failures)
            throws IOException {
        ReplicaSettings settings = new ReplicaSettings(
                environment.extensions(), environment.statementNanosMax(), quota, environment.applySpace(), permit);
        WritableReplica replica;
        try {
            replica = WritableReplica.open(file, id, settings, checksums, environment.threads(), failures);
        } catch (CorruptDatabaseException corruption) {
            log.error(
                    "the SQL database {} is corrupt; moving the file to {}{}",
                    file,
                    file,
                    QUARANTINE_SUFFIX,
                    corruption);
            quarantine(file);
            replica = WritableReplica.open(file, id, settings, checksums, environment.threads(), failures);
        }
        WriteScheduler scheduler = new WriteScheduler(
                replica, environment.log(), environment.outcomeNanosMax(), failures, System::nanoTime);
        return new OpenDatabase(
                replica,
                replica.newReaders(),
                scheduler,
                new LeaderTransactions(
                        replica, scheduler, environment.millis(), environment.writeRejection(), failures));
    }

    static boolean isQuarantined(Path file) {
        return file.toString().endsWith(QUARANTINE_SUFFIX);
    }

    /** Returns the path to which a corrupt database file is moved. */
    static Path quarantinePath(Path file) {
        return DatabaseFiles.sibling(file, QUARANTINE_SUFFIX);
    }

    private static void quarantine(Path file) throws IOException {
        for (String part : PARTS) {
            Path damaged = DatabaseFiles.sibling(file, part);
            if (Files.exists(damaged)) {
                DurableFile.rename(damaged, DatabaseFiles.sibling(quarantinePath(file), part));
            }
        }
    }

    CommitGroupPosition position() {
        return replica.position();
    }
}
