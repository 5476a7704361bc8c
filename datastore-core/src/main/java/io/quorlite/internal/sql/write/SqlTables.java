package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.Tables;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import org.sqlite.SQLiteConnection;

/**
 * The internal schema of an SQL database, which is empty. A new file is <i>blank</i>: it has one page, no log position,
 * and the schema version 0.
 */
public record SqlTables(SqlExtensions extensions) implements Tables<SqlReader> {
    /** Returns whether the database has never had a schema. A database whose tables were all dropped is not new. */
    @Override
    public boolean isNew(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, "PRAGMA schema_version") == 0;
    }

    /** Returns false, because {@link WritableReplica} first checks that the disk has space for the checkpoint. */
    @Override
    public boolean checkpointsAtOpen() {
        return false;
    }

    @Override
    public void create(Connection connection) {}

    @Override
    public void update(Connection connection) {}

    @Override
    public SqlReader reader(Connection connection, Runnable beforeQuery) throws SQLException {
        return new SqlReader((SQLiteConnection) connection, extensions);
    }

    @Override
    public long progress(DatabaseImage image) throws IOException, SQLException {
        CommitGroupPosition stamped = DatabaseHeader.position(image.page(1));
        return (stamped != null ? stamped : image.query(CommitGroupTable::read)).sequence();
    }

    @Override
    public void verify(DatabaseImage image, boolean reassembled) throws IOException {
        CommitGroupPosition stamped = DatabaseHeader.position(image.page(1));
        if (stamped != null) {
            PageChecksums.verify(image, stamped.hash());
        } else if (reassembled) {
            throw new CorruptDatabaseException("the database has no checksum of its pages");
        }
    }
}
