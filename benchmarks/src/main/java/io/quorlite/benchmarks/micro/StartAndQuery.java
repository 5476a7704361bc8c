package io.quorlite.benchmarks.micro;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Starts an embedded database in a new directory and runs one query. {@code benchmarks/bin/everyday} times this
 * process.
 */
public final class StartAndQuery {
    private StartAndQuery() {}

    /** Takes the system, {@code quorlite} or {@code h2}, and an absolute directory. */
    public static void main(String[] arguments) throws IOException, SQLException {
        if (arguments[0].equals("h2")) {
            query(DriverManager.getConnection("jdbc:h2:" + arguments[1] + "/app"));
            return;
        }
        try (Datastore store = Datastore.open(DatastoreConfig.inDirectory(Path.of(arguments[1])))) {
            query(store.databases().dataSource("app").getConnection());
        }
    }

    private static void query(Connection connection) throws SQLException {
        try (connection;
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT 1")) {
            if (!row.next()) {
                throw new SQLException("SELECT 1 returned no row");
            }
        }
    }
}
