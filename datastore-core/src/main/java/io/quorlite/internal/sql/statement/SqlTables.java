package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.storage.sqlite.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.SQLiteConnection;

/**
 * The internal schema of an SQL database: only the {@link CommitGroupTable}, which stores the last applied log entry.
 * Clients create all other tables.
 */
public final class SqlTables implements Tables<SqlReader> {
    @Override
    public void create(Connection connection) throws SQLException {
        CommitGroupTable.create(connection);
    }

    @Override
    public void update(Connection connection) throws SQLException {
        new CommitGroupTable(connection).read();
    }

    @Override
    public SqlReader reader(Connection connection, Runnable beforeQuery) throws SQLException {
        return new SqlReader((SQLiteConnection) connection);
    }
}
