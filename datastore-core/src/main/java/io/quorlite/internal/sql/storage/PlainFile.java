package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts a copy of a replicated SQL database into an ordinary SQLite file, by removing Quorlite's internal tables.
 */
final class PlainFile {
    private PlainFile() {}

    /** Drops the internal tables from the file, in place. */
    static void convert(Path copy) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + copy);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode = DELETE"); // leaves no -wal or -shm file
            List<String> own = new ArrayList<>();
            try (ResultSet tables = statement.executeQuery(
                    "SELECT name FROM sqlite_schema WHERE type = 'table' AND substr(name, 1, 9) = '"
                            + CommitGroupTable.NAME + "'")) {
                while (tables.next()) {
                    own.add(tables.getString(1));
                }
            }
            for (String table : own) {
                statement.execute("DROP TABLE \"" + table + '"');
            }
            statement.execute("PRAGMA incremental_vacuum");
        } catch (SQLException e) {
            throw StorageException.of("exporting a database as a plain SQLite file", e);
        }
    }
}
