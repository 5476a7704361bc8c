package io.quorlite.internal.sql.pages;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** One database file of a {@link WalSimulation}, with a plain SQLite write connection. */
final class WalMember implements AutoCloseable {
    final Path file;
    final Connection writer;
    final PageStore pages;
    volatile CommitGroupPosition position = CommitGroupPosition.START;

    WalMember(Path file) throws IOException, SQLException {
        this.file = file;
        this.writer = connect(file);
        run(
                writer,
                "PRAGMA journal_mode = WAL; PRAGMA cache_size = 8; SELECT count(*) FROM sqlite_schema"); // the small
        // cache makes
        // transactions
        // spill
        this.pages = PageStore.open(file, new PageChecksums());
    }

    static Connection connect(Path file) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        run(connection, "PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 0; PRAGMA busy_timeout = 0");
        return connection;
    }

    static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    static String value(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.getString(1);
        }
    }

    /** Returns the position on which the next transaction builds, or null if the members' files still differ. */
    @Nullable CommitGroupPosition base() {
        return position.sequence() == 0 ? null : position;
    }

    /** Opens a connection, and begins a read transaction on it. */
    Connection read() throws SQLException {
        pages.readGate().lock();
        try {
            Connection reader = connect(file);
            run(reader, "BEGIN; SELECT count(*) FROM sqlite_schema");
            return reader;
        } finally {
            pages.readGate().unlock();
        }
    }

    @Override
    public void close() throws IOException, SQLException {
        try (pages) {
            pages.stop();
            writer.close();
        }
    }
}
