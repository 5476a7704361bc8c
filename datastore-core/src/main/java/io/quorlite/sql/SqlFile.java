package io.quorlite.sql;

import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.sqlite.DatabaseCopies;
import io.quorlite.sqlite.Pace;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** The file of an SQL database that nobody has open: a copy of one. Stateless. */
public final class SqlFile {
    private SqlFile() {}

    /** Makes an empty one, as a database is that nobody has used yet. */
    public static void create(Path file) throws IOException {
        try (Connection made = DatabaseCopies.create(file, new SqlTables())) {
            made.clearWarnings();
        } catch (SQLException e) {
            throw StorageException.of("making " + file, e);
        }
        DatabaseCopies.sync(file);
    }

    /**
     * Verifies the trees that its rows are in.
     *
     * @return how many rounds it has had
     * @throws io.quorlite.sqlite.CorruptDatabaseException if it is not sound, or no database of a member's
     */
    public static long verify(Path file, Pace pace) throws IOException {
        return LargeStack.call(() -> verifyHere(file, pace));
    }

    private static long verifyHere(Path file, Pace pace) {
        Circumstances circumstances = new Circumstances();
        circumstances.ofQuery(0, SeededNumbers.ofQuery(0, 0));
        try (Connection connection = DatabaseCopies.open(file, pace);
                SqlFunctions functions = SqlFunctions.on(connection, circumstances)) {
            long rounds = new RoundTable(connection).read().sequence();
            try (Statement statement = connection.createStatement()) {
                // Clients' rules for their rows are no business of ours: some may not hold any more.
                statement.execute("PRAGMA ignore_check_constraints = ON");
            }
            DatabaseCopies.checkTrees(connection);
            return rounds;
        } catch (SQLException e) {
            throw StorageException.of("verifying the copy " + file, e);
        }
    }

    /**
     * Makes a copy one that goes on with another log: it has its rows and its rounds, and nothing of where they came from. Free
     * pages are given back.
     *
     * @return how many rounds it has had
     */
    public static long detach(Path copy) throws IOException {
        return LargeStack.call(() -> detachHere(copy));
    }

    private static long detachHere(Path copy) throws IOException {
        long rounds;
        try (Connection connection = DatabaseCopies.openForChange(copy)) {
            RoundTable table = new RoundTable(connection);
            RoundPosition position = table.read();
            rounds = position.sequence();
            table.write(new RoundPosition(rounds, position.hash(), 0, 0));
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("PRAGMA incremental_vacuum");
            }
        } catch (SQLException e) {
            throw StorageException.of("making a backup of " + copy, e);
        }
        DatabaseCopies.sync(copy);
        return rounds;
    }
}
