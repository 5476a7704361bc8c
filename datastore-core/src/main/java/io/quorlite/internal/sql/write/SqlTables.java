package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.SQLiteConnection;

/** The internal schema of an SQL database, which is empty. A new file is <i>blank</i>: it has one page, no log position, and the schema version 0. */
public record SqlTables(SqlExtensions extensions) implements Tables<SqlReader> {
    /** Returns whether the database has never had a schema. A database whose tables were all dropped is not new. */
    @Override
    public boolean isNew(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA schema_version") == 0;
    }

    @Override
    public void create(Connection connection) {}

    @Override
    public void update(Connection connection) {}

    @Override
    public SqlReader reader(Connection connection, Runnable beforeQuery) throws SQLException {
        return new SqlReader((SQLiteConnection) connection, extensions);
    }
}
