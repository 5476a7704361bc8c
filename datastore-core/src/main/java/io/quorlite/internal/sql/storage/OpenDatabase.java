package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.statement.FileLimit;
import io.quorlite.internal.sql.statement.SqlQuota;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.storage.SqlDatabase.Environment;
import io.quorlite.internal.sql.write.LeaderTransactions;
import io.quorlite.internal.sql.write.SqlReplica;
import io.quorlite.internal.sql.write.WriteScheduler;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The components of a database whose file is open.
 *
 * @param readers the read connections for clients
 * @param scheduler the scheduler of the write lock
 * @param leader runs clients' write transactions while this member is the leader
 */
public record OpenDatabase(
        SqlReplica replica, SqlReaders readers, WriteScheduler scheduler, LeaderTransactions leader) {
    private static final Logger log = LoggerFactory.getLogger(OpenDatabase.class);
    private static final String QUARANTINE_SUFFIX = ".damaged";
    private static final List<String> PARTS = List.of("", "-wal");

    /**
     * Opens the database file, creating it if it is missing. A corrupt file is replaced by an empty one, to be rebuilt
     * from the log or a snapshot. The corrupt file is renamed instead of deleted, because a single-node cluster has no
     * other copy.
     *
     * @param length called with the database's size in bytes, now and after each commit
     */
    static OpenDatabase open(
            Path file,
            long id,
            Environment environment,
            SqlQuota quota,
            LongConsumer length,
            Consumer<Throwable> failures)
            throws IOException {
        SqlReplica replica;
        try {
            replica = SqlReplica.open(file, id, environment.threads(), failures);
        } catch (CorruptDatabaseException corruption) {
            log.error(
                    "the SQL database {} is corrupt; moving the file to {}{}",
                    file,
                    file,
                    QUARANTINE_SUFFIX,
                    corruption);
            quarantine(file);
            replica = SqlReplica.open(file, id, environment.threads(), failures);
        }
        try {
            replica.writer().limitStatements(environment.statementNanosMax());
            replica.writer().limitFile(new FileLimit(replica.database().writer(), quota, id, environment.applySpace()));
            // Allow temporary files of twice the database's size beyond the normal limit. A write needs a statement
            // journal, and CREATE INDEX sorts its whole table; both must work even when the quota is reached.
            AtomicLong committed = new AtomicLong();
            replica.writer()
                    .limits()
                    .limitTempFiles(() -> quota.tempBytesMax(environment.applySpace()) + 2 * committed.get());
            replica.setSizeListener(length.andThen(committed::set));
        } catch (SQLException e) {
            replica.close();
            throw StorageException.of("initializing " + file, e);
        }
        WriteScheduler scheduler =
                new WriteScheduler(replica, environment.log(), environment.outcomeNanosMax(), failures);
        return new OpenDatabase(
                replica,
                new SqlReaders(replica.database(), () -> quota.tempBytesMax(environment.applySpace())),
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
                Files.move(
                        damaged,
                        DatabaseFiles.sibling(file, QUARANTINE_SUFFIX + part),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    CommitGroupPosition position() {
        return replica.position();
    }
}
