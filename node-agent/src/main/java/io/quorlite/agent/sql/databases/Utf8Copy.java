package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.shell.Names;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * Copies a UTF-16 database into a UTF-8 one, which SQLite's own copies cannot do. A virtual table is copied through its
 * shadow tables, and no trigger runs.
 */
record Utf8Copy(Connection from, Connection to) {
    /**
     * Fills the empty target.
     *
     * @param tables the tables that store rows, including {@code sqlite_sequence} and {@code sqlite_stat1}
     */
    void run(List<SourceTable> tables) throws SQLException {
        try (Statement source = from.createStatement();
                Statement target = to.createStatement()) {
            target.execute("PRAGMA ignore_check_constraints = ON");
            target.execute("BEGIN");
            create("type = 'table' AND rootpage > 0 AND substr(name, 1, 7) <> 'sqlite_'");
            for (SourceTable table : tables) {
                if (table.name().equals("sqlite_stat1")) {
                    target.execute("ANALYZE sqlite_schema"); // creates the table
                } else if (table.name().equals("sqlite_sequence") && !hasSequences(target)) {
                    continue; // SQLite keeps the table after the last table with AUTOINCREMENT is dropped
                }
                target.execute("DELETE FROM " + Names.quoted(table.name()));
                copyRows(table.select(), table.insertRow());
            }
            create("type = 'index' AND sql IS NOT NULL");
            for (String number : List.of("user_version", "application_id")) {
                try (ResultSet value = source.executeQuery("PRAGMA " + number)) {
                    target.execute("PRAGMA " + number + " = " + value.getInt(1));
                }
            }
            target.execute("PRAGMA writable_schema = ON");
            copyRows(
                    "SELECT * FROM sqlite_schema WHERE rootpage = 0 ORDER BY rowid",
                    "INSERT INTO sqlite_schema VALUES (?, ?, ?, ?, ?)");
            target.execute("COMMIT");
            target.execute("PRAGMA writable_schema = RESET");
        }
    }

    private static boolean hasSequences(Statement target) throws SQLException {
        try (ResultSet table = target.executeQuery("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'")) {
            return table.next();
        }
    }

    private void create(String condition) throws SQLException {
        try (Statement source = from.createStatement();
                Statement target = to.createStatement();
                ResultSet objects = source.executeQuery("SELECT sql FROM sqlite_schema WHERE " + condition)) {
            while (objects.next()) {
                target.execute(objects.getString(1));
            }
        }
    }

    private void copyRows(String select, String insert) throws SQLException {
        try (Statement source = from.createStatement();
                ResultSet rows = source.executeQuery(select);
                PreparedStatement target = to.prepareStatement(insert)) {
            int columns = rows.getMetaData().getColumnCount();
            while (rows.next()) {
                for (int i = 1; i <= columns; i++) {
                    target.setObject(i, rows.getObject(i));
                }
                target.execute();
            }
        }
    }
}
