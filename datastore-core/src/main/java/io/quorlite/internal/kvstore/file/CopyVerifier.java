package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.table.HeadScan;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.Schema;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.support.SideTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** Verifies the integrity of a copy of the key-value database file, such as a snapshot or backup. Stateless. */
public final class CopyVerifier {
    private static final HeadScan.Visitor IGNORE =
            (packed, key, createRevision, version, lease, valueLength, checksum) -> {};

    private CopyVerifier() {}

    /**
     * Reads the applied index, revisions and file size of a copy of the key-value database. Verifies only the schema
     * and the {@code meta} table.
     */
    public static CopiedDatabase readMetadata(Path copy) throws IOException {
        try (Connection connection = DatabaseCopies.open(copy)) {
            Schema.check(connection);
            return new CopiedDatabase(StorePosition.of(MetaTable.read(connection)), Files.size(copy));
        } catch (SQLException e) {
            throw StorageException.of("reading the database copy " + copy, e);
        }
    }

    public static CopiedDatabase verify(Path copy) throws IOException {
        return verify(copy, Throttle.none());
    }

    /**
     * Verifies a copy of the key-value database: each row's checksum, that no row is missing, and SQLite's b-tree
     * structure.
     *
     * @throws CorruptDatabaseException if a check fails
     */
    public static CopiedDatabase verify(Path copy, Throttle throttle) throws IOException {
        return verify(copy, throttle, IGNORE);
    }

    /**
     * Verifies a copy like {@link #verify(Path, Throttle)}, and passes each history row to {@code rows}. Without a
     * throttle, a second thread checks the b-trees meanwhile.
     */
    public static CopiedDatabase verify(Path copy, Throttle throttle, HeadScan.Visitor rows) throws IOException {
        CopiedDatabase metadata = readMetadata(copy);
        if (!throttle.isNone()) {
            verifyRows(copy, throttle, rows);
            checkTrees(copy, throttle);
            return metadata;
        }
        SideTask<CopiedDatabase, RuntimeException> trees = SideTask.start("check-trees", () -> {
            checkTrees(copy, throttle);
            return metadata;
        });
        try {
            verifyRows(copy, throttle, rows);
        } finally {
            trees.await(); // even on failure: the caller may then change the file
        }
        return trees.result();
    }

    private static void verifyRows(Path copy, Throttle throttle, HeadScan.Visitor rows) {
        try (Connection connection = DatabaseCopies.open(copy, throttle)) {
            RecordSum.verifyRows(connection, rows);
        } catch (SQLException e) {
            throw StorageException.of("verifying the database copy " + copy, e);
        }
    }

    private static void checkTrees(Path copy, Throttle throttle) {
        try {
            DatabaseCopies.checkTrees(copy, "history", throttle);
        } catch (SQLException e) {
            throw StorageException.of("verifying the database copy " + copy, e);
        } catch (IOException e) {
            throw new StorageException("cannot read the database copy " + copy + ": " + e.getMessage(), e);
        }
    }

    /**
     * Verifies the key-value database on {@code connection}: each row's checksum, the row count and SQLite's b-tree
     * structure. The caller must prevent writes or hold a read transaction.
     *
     * @throws CorruptDatabaseException if a check fails
     */
    public static void verify(Connection connection) throws SQLException {
        RecordSum.verifyRows(connection, IGNORE);
        DatabaseCopies.checkTrees(connection);
    }
}
