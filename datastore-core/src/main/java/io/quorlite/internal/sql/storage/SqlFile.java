package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.sql.function.DeterministicContext;
import io.quorlite.internal.sql.function.SqlFunctions;
import io.quorlite.internal.sql.statement.SqlTables;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Operations on an SQL database file that is not in use, such as a snapshot or backup. Stateless. */
public final class SqlFile {
    private SqlFile() {}

    /** Creates an empty database file, in the state of a database that was never used. */
    public static void create(Path file) throws IOException {
        try (Connection made = DatabaseCopies.create(file, new SqlTables())) {
            made.clearWarnings();
        } catch (SQLException e) {
            throw StorageException.of("creating " + file, e);
        }
        DatabaseCopies.sync(file);
    }

    /**
     * Verifies the file's B-trees.
     *
     * @return the number of commit groups (batches of SQL transactions) that it has applied
     * @throws io.quorlite.internal.storage.sqlite.CorruptDatabaseException if the file is corrupt or is not a Quorlite
     *     database
     */
    public static long verify(Path file, Throttle throttle) throws IOException {
        return LargeStack.call(() -> verifyHere(file, throttle));
    }

    private static long verifyHere(Path file, Throttle throttle) {
        DeterministicContext context = new DeterministicContext();
        context.setForQuery(0, SeededRandom.ofQuery(0, 0));
        try (Connection connection = DatabaseCopies.open(file, throttle);
                SqlFunctions functions = SqlFunctions.on(connection, context)) {
            long groupCount = new CommitGroupTable(connection).read().sequence();
            try (Statement statement = connection.createStatement()) {
                // Skip users' CHECK constraints: existing rows may violate them without the file being corrupt.
                statement.execute("PRAGMA ignore_check_constraints = ON");
            }
            DatabaseCopies.checkTrees(connection);
            return groupCount;
        } catch (SQLException e) {
            throw StorageException.of("verifying the database copy " + file, e);
        }
    }

    /**
     * Prepares a copy of an SQL database for a backup, which may be restored under another Raft log: resets its applied
     * log index and term to 0, and reclaims free pages. Its rows and its count of commit groups (batches of SQL
     * transactions) are kept.
     *
     * @return the number of commit groups that the database has applied
     */
    public static long detach(Path copy) throws IOException {
        return LargeStack.call(() -> detachHere(copy));
    }

    private static long detachHere(Path copy) throws IOException {
        long groupCount;
        try (Connection connection = DatabaseCopies.openForChange(copy)) {
            CommitGroupTable table = new CommitGroupTable(connection);
            CommitGroupPosition position = table.read();
            groupCount = position.sequence();
            table.write(new CommitGroupPosition(groupCount, position.hash(), 0, 0));
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("PRAGMA incremental_vacuum");
            }
        } catch (SQLException e) {
            throw StorageException.of("preparing the backup of " + copy, e);
        }
        DatabaseCopies.sync(copy);
        return groupCount;
    }
}
