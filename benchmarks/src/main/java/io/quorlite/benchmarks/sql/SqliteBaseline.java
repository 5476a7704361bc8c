package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.servers.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** A plain SQLite file opened in this process, on the same disk as the clusters. Each commit syncs the WAL. */
final class SqliteBaseline implements RunningDatabase {
    private final Path directory;

    SqliteBaseline(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    @Override
    public SystemUnderTest system() {
        return SystemUnderTest.SQLITE;
    }

    @Override
    public BenchmarkConnection open(ClientPlacement place, int client) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve(NAME + ".db"));
        try (Statement settings = connection.createStatement()) {
            settings.execute("PRAGMA journal_mode = WAL");
            settings.execute("PRAGMA synchronous = FULL");
        }
        return new JdbcClient(connection);
    }

    @Override
    public void close() {
        Scratch.remove(directory);
    }
}
