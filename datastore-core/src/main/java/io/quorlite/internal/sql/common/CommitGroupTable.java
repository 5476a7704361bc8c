package io.quorlite.internal.sql.common;

import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The table in which a database stores its {@link CommitGroupPosition} until it is replicated by pages. Databases in
 * backups have it too. Stateless.
 */
public final class CommitGroupTable {
    public static final String NAME = ReservedNames.PREFIX;

    private static final int FORMAT = 1;

    private CommitGroupTable() {}

    /** Creates the table, or replaces its content. */
    public static void create(Connection connection, CommitGroupPosition position) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TABLE IF NOT EXISTS " + NAME
                    + "(format INTEGER, sequence INTEGER, hash INTEGER, applied_index INTEGER, applied_term INTEGER)");
            statement.executeUpdate("INSERT INTO " + NAME + "(format) SELECT " + FORMAT
                    + " WHERE NOT EXISTS (SELECT 1 FROM " + NAME + ")");
        }
        write(connection, position);
    }

    /** Creates the table in a transaction of its own, if the database is blank. No transaction may be open. */
    public static void createIfBlank(Connection connection) throws SQLException {
        if (isBlank(connection)) {
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("BEGIN IMMEDIATE");
                create(connection, CommitGroupPosition.START);
                statement.executeUpdate("COMMIT");
            }
        }
    }

    private static boolean isBlank(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA main.schema_version") == 0;
    }

    /**
     * Reads the log position from this table, for a database that does not store it in the file header. Returns the
     * start position if the database has never had a schema.
     */
    public static CommitGroupPosition read(Connection connection) throws SQLException {
        if (isBlank(connection)) {
            return CommitGroupPosition.START;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT format, sequence, hash, applied_index, applied_term FROM " + NAME)) {
            if (!row.next() || row.getInt(1) != FORMAT) {
                throw new CorruptDatabaseException(
                        "the internal table " + NAME + " is empty or has an unsupported format");
            }
            return new CommitGroupPosition(row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5));
        }
    }

    /** Stores the position as part of the open SQLite transaction. */
    public static void write(Connection connection, CommitGroupPosition position) throws SQLException {
        try (PreparedStatement write = connection.prepareStatement(
                "UPDATE " + NAME + " SET sequence = ?, hash = ?, applied_index = ?, applied_term = ?")) {
            write.setLong(1, position.sequence());
            write.setLong(2, position.hash());
            write.setLong(3, position.appliedIndex());
            write.setLong(4, position.appliedTerm());
            write.executeUpdate();
        }
    }

    /** Drops the table, if it exists. */
    public static void drop(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("DROP TABLE IF EXISTS main." + NAME);
        }
    }
}
