package io.quorlite.internal.sql.common;

import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The internal table in each SQL database that stores its {@link CommitGroupPosition}: the last applied log entry and
 * the cumulative hash of all statement results. Its prepared statements close with the connection.
 */
public final class CommitGroupTable {
    /** The name of the internal table. Clients may not use table or other object names that start with this string. */
    public static final String NAME = "_quorlite";

    private static final int FORMAT = 1;

    private final PreparedStatement read;
    private final PreparedStatement write;

    public CommitGroupTable(Connection connection) throws SQLException {
        read = connection.prepareStatement("SELECT format, sequence, hash, applied_index, applied_term FROM " + NAME);
        write = connection.prepareStatement(
                "UPDATE " + NAME + " SET sequence = ?, hash = ?, applied_index = ?, applied_term = ?");
    }

    public static void create(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("CREATE TABLE " + NAME
                    + "(format INTEGER, sequence INTEGER, hash INTEGER, applied_index INTEGER, applied_term INTEGER)");
            statement.executeUpdate("INSERT INTO " + NAME + " VALUES (" + FORMAT + ", 0, 0, 0, 0)");
        }
    }

    public CommitGroupPosition read() throws SQLException {
        try (ResultSet row = read.executeQuery()) {
            if (!row.next() || row.getInt(1) != FORMAT) {
                throw new CorruptDatabaseException(
                        "the internal table " + NAME + " is empty or has an unsupported format");
            }
            return new CommitGroupPosition(row.getLong(2), row.getLong(3), row.getLong(4), row.getLong(5));
        }
    }

    /** Stores the last applied log entry and the result hash, as part of the open SQLite transaction. */
    public void write(CommitGroupPosition position) throws SQLException {
        write.setLong(1, position.sequence());
        write.setLong(2, position.hash());
        write.setLong(3, position.appliedIndex());
        write.setLong(4, position.appliedTerm());
        write.executeUpdate();
    }
}
