package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Converts a copy of a replicated SQL database into an ordinary SQLite file, by removing its log position. */
final class PlainFile {
    private PlainFile() {}

    /** Converts the file in place. */
    static void convert(Path copy) throws IOException {
        DatabaseHeader.removeStamp(copy);
        try (Connection connection = DatabaseCopies.openDurably(copy); // this connection leaves no -wal or -shm file
                Statement statement = connection.createStatement()) {
            CommitGroupTable.drop(connection);
            statement.executeUpdate("PRAGMA incremental_vacuum");
        } catch (SQLException e) {
            throw StorageException.of("exporting a database as a plain SQLite file", e);
        }
    }
}
