package io.quorlite.faults.nemesis;

import io.quorlite.faults.cluster.FaultCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** An SQL database with which a fault creates bulk data. No checker reads it. */
final class Ballast {
    private static final int ROW_BYTES = 2_000;

    private Ballast() {}

    static Connection connect(FaultCluster cluster, int node) throws SQLException {
        return DriverManager.getConnection(cluster.client(node).databaseUrl("ballast"));
    }

    /** Replaces the database's rows with about {@code bytes} of random data, in one commit. */
    static void rewrite(Connection connection, int bytes) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS ballast (id INTEGER PRIMARY KEY, data BLOB)");
            statement.execute("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
                    + bytes / ROW_BYTES + ") INSERT OR REPLACE INTO ballast SELECT i, randomblob(" + ROW_BYTES
                    + ") FROM n");
        }
    }
}
