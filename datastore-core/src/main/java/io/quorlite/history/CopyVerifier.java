package io.quorlite.history;

import io.quorlite.mvcc.Revision;
import io.quorlite.sqlite.CorruptDatabaseException;
import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.StorageException;
import io.quorlite.sqlite.Throttle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** Verifies the integrity of a copy of the store's database. Stateless. */
final class CopyVerifier {
    private CopyVerifier() {}

    /** Reads a copy's position and size. It checks only the schema and the meta row. */
    static CopiedDatabase readMetadata(Path copy) throws IOException {
        try (Connection connection = DatabaseCopies.open(copy)) {
            Schema.check(connection);
            return new CopiedDatabase(StorePosition.of(MetaTable.read(connection)), Files.size(copy));
        } catch (SQLException e) {
            throw StorageException.of("reading the database copy " + copy, e);
        }
    }

    static CopiedDatabase verify(Path copy) throws IOException {
        return verify(copy, Throttle.none());
    }

    /**
     * Verifies the checksum of every record in a copy, that no record is missing, and the b-trees.
     *
     * @throws CorruptDatabaseException if a check fails
     */
    static CopiedDatabase verify(Path copy, Throttle pace) throws IOException {
        CopiedDatabase numbers = readMetadata(copy);
        try (Connection connection = DatabaseCopies.open(copy, pace)) {
            verify(connection);
        } catch (SQLException e) {
            throw StorageException.of("verifying the database copy " + copy, e);
        }
        return numbers;
    }

    /**
     * Verifies every record, the record count and the b-trees. The caller keeps the database from changing, or holds a read transaction.
     *
     * @throws CorruptDatabaseException if a check fails
     */
    static void verify(Connection connection) throws SQLException {
        RecordSum sum = new RecordSum();
        new HistoryRowReader(connection).history(0, Revision.lastOf(Revision.MAIN_MAX), row -> {
            row.withValue();
            sum.add(row.checksum());
            return true;
        });
        SqliteLeases.load(connection, sum);
        SqliteRecords.load(connection, sum);
        sum.verify(MetaTable.read(connection));
        DatabaseCopies.checkTrees(connection);
    }
}
