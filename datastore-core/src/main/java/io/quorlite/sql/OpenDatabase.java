package io.quorlite.sql;

import io.quorlite.sql.SqlDatabase.Surroundings;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseFiles;
import io.quorlite.sqlite.StorageException;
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
 * The parts of a database whose file is open.
 *
 * @param readers for clients
 * @param turns who has the writer
 * @param leader clients' transactions that write, where this member leads
 */
record OpenDatabase(SqlReplica replica, SqlReaders readers, WriterTurns turns, LeaderTransactions leader) {
    private static final Logger log = LoggerFactory.getLogger(OpenDatabase.class);
    private static final String DAMAGED = ".damaged";
    private static final List<String> PARTS = List.of("", "-wal");

    /**
     * Opens it; it is made where it is missing. A damaged one begins anew, from the log or a copy, and stays beside the new one: an
     * only member has nothing else of it.
     *
     * @param length as in {@link SqlReplica#tellLength}
     */
    static OpenDatabase open(
            Path file,
            long id,
            Surroundings surroundings,
            SqlQuota quota,
            LongConsumer length,
            Consumer<Throwable> failures)
            throws IOException {
        SqlReplica replica;
        try {
            replica = SqlReplica.open(file, id, surroundings.threads(), failures);
        } catch (CorruptDatabaseException damage) {
            log.error("the SQL database {} is damaged, what is left of it is in {}{}", file, file, DAMAGED, damage);
            putAside(file);
            replica = SqlReplica.open(file, id, surroundings.threads(), failures);
        }
        try {
            replica.writer().limitStatements(surroundings.statementNanosMax());
            replica.writer().limitFile(new FileLimit(replica.database().writer(), quota, id, surroundings.room()));
            // A write also needs a statement journal, and a new index a sort of its table: both must work at the quota.
            AtomicLong committed = new AtomicLong();
            replica.writer()
                    .limits()
                    .limitTempFiles(() -> quota.tempBytesMax(surroundings.room()) + 2 * committed.get());
            replica.tellLength(length.andThen(committed::set));
        } catch (SQLException e) {
            replica.close();
            throw StorageException.of("preparing " + file, e);
        }
        WriterTurns turns = new WriterTurns(replica, surroundings.log(), surroundings.outcomeNanosMax(), failures);
        return new OpenDatabase(
                replica,
                new SqlReaders(replica.database(), () -> quota.tempBytesMax(surroundings.room())),
                turns,
                new LeaderTransactions(replica, turns, surroundings.millis(), surroundings.refusal(), failures));
    }

    static boolean isDamagedOne(Path file) {
        return file.toString().endsWith(DAMAGED);
    }

    /** Where a damaged file is kept as it was. */
    static Path damaged(Path file) {
        return DatabaseFiles.sibling(file, DAMAGED);
    }

    private static void putAside(Path file) throws IOException {
        for (String part : PARTS) {
            Path damaged = DatabaseFiles.sibling(file, part);
            if (Files.exists(damaged)) {
                Files.move(damaged, DatabaseFiles.sibling(file, DAMAGED + part), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    RoundPosition position() {
        return replica.position();
    }
}
