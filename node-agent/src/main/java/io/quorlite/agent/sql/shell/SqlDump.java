package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The shell command {@code .dump}, which prints a database as an SQL script in the format of {@code sqlite3}. Not thread-safe. */
final class SqlDump {
    /** The number of rows between checks for a cancellation or a closed output pipe. */
    private static final int CHECK_ROWS = 1_000;

    private record SchemaEntry(String type, String name, String sql) {
        boolean isTable() {
            return type.equals("table");
        }

        boolean isVirtual() {
            return sql.startsWith("CREATE VIRTUAL TABLE");
        }
    }

    private final Connection connection;
    private final Consumer<String> out;
    private final BooleanSupplier stopped;

    /**
     * Creates the command.
     *
     * @param out prints one statement
     * @param stopped returns true if the user has cancelled the command, or if the output is closed
     */
    SqlDump(Connection connection, Consumer<String> out, BooleanSupplier stopped) {
        this.connection = connection;
        this.out = out;
        this.stopped = stopped;
    }

    /**
     * Prints the script. The caller must have a transaction open, so that all tables are from the same state.
     *
     * @param patterns the {@code LIKE} patterns of the tables and views to print; empty for all
     */
    void print(List<String> patterns) throws SQLException {
        List<SchemaEntry> entries = entries(patterns);
        if (entries.isEmpty()
                && patterns.isEmpty()
                && !new Catalog(connection).tables().isEmpty()) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "There are only temporary tables, which a dump omits; copy them with CREATE TABLE … AS SELECT.");
        }
        if (entries.isEmpty() && !patterns.isEmpty()) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NO_TABLE",
                    "No stored table or view matches " + String.join(" or ", patterns) + ".",
                    "See: .tables");
        }
        out.accept("PRAGMA foreign_keys=OFF;");
        out.accept("BEGIN TRANSACTION;");
        boolean complete = false;
        try {
            printAll(entries);
            complete = true;
        } finally {
            out.accept(complete ? "COMMIT;" : "ROLLBACK; -- the dump is incomplete");
        }
    }

    private void printAll(List<SchemaEntry> entries) throws SQLException {
        boolean editsSchema = entries.stream().anyMatch(SchemaEntry::isVirtual);
        if (editsSchema) {
            out.accept("PRAGMA writable_schema=ON;");
        }
        for (SchemaEntry entry : entries) {
            if (entry.isVirtual()) {
                // Insert the virtual table directly into sqlite_schema. CREATE VIRTUAL TABLE would also create and fill
                // its shadow tables, which the dump already contains as ordinary tables.
                out.accept(
                        "INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql) VALUES('table',%1$s,%1$s,0,%2$s);"
                                .formatted(text(entry.name), text(entry.sql)));
            } else {
                out.accept(SqlText.split(entry.sql).get(0).sql()
                        + ";"); // split() drops a trailing comment, which would hide the ";"
                if (entry.isTable()) {
                    printRows(entry.name);
                    printCounter(entry);
                }
            }
        }
        if (editsSchema) {
            out.accept("PRAGMA writable_schema=RESET;");
        }
    }

    /** Returns the selected objects, tables first. A table's indexes, triggers and shadow tables are selected with it. */
    private List<SchemaEntry> entries(List<String> patterns) throws SQLException {
        List<String> conditions = new ArrayList<>();
        for (String pattern : patterns.isEmpty() ? List.of("%") : patterns) {
            conditions.add("""
    e.tbl_name LIKE %1$s OR e.name IN (SELECT s.name FROM pragma_table_list s, pragma_table_list v
    WHERE s.type = 'shadow' AND v.type = 'virtual' AND v.name LIKE %1$s AND instr(s.name, v.name || '_') = 1)""".formatted(text(pattern)));
        }
        List<SchemaEntry> entries = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT type, name, sql FROM sqlite_schema e WHERE sql NOT NULL AND name NOT GLOB 'sqlite_*' AND ("
                                + String.join(" OR ", conditions) + ")")) {
            while (rows.next()) {
                entries.add(new SchemaEntry(rows.getString(1), rows.getString(2), rows.getString(3)));
            }
        }
        entries.sort(Comparator.comparing(entry -> entry.isTable() ? 0 : entry.type.equals("trigger") ? 2 : 1));
        return entries;
    }

    private void printRows(String table) throws SQLException {
        // Read TEXT and BLOB values as bytes, prefixed with 't' or 'b' for the type, because the driver would replace
        // invalid UTF-8 in a string.
        List<String> columns =
                column("SELECT name FROM pragma_table_xinfo(" + text(table) + ", 'main') WHERE hidden = 0").stream()
                        .map(name ->
                                "CASE typeof(%1$s) WHEN 'text' THEN CAST('t' || %1$s AS BLOB) WHEN 'blob' THEN CAST('b' || %1$s AS BLOB) ELSE %1$s END"
                                        .formatted(Names.quoted(name)))
                        .toList();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT " + String.join(",", columns) + " FROM main." + Names.quoted(table) + " NOT INDEXED")) {
            for (long count = 0; rows.next(); count++) {
                if (count % CHECK_ROWS == 0 && stopped.getAsBoolean()) {
                    throw new AgentException(
                            ExitCode.USAGE, "CANCELLED", "The dump was interrupted, and is incomplete.", "");
                }
                StringJoiner insert = new StringJoiner(",", "INSERT INTO " + Names.quoted(table) + " VALUES(", ");");
                for (int i = 1; i <= columns.size(); i++) {
                    insert.add(literal(rows.getObject(i)));
                }
                out.accept(insert.toString());
            }
        }
    }

    /** Prints the {@code AUTOINCREMENT} counter of a table, if it has one. */
    private void printCounter(SchemaEntry table) throws SQLException {
        if (column("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'").isEmpty()) {
            return;
        }
        for (String counter : column("SELECT quote(seq) FROM main.sqlite_sequence WHERE name = " + text(table.name))) {
            out.accept("DELETE FROM sqlite_sequence WHERE name=" + text(table.name) + ";");
            out.accept("INSERT INTO sqlite_sequence VALUES(" + text(table.name) + "," + counter + ");");
        }
    }

    private List<String> column(String query) throws SQLException {
        return new Catalog(connection).texts(query);
    }

    private static String literal(@Nullable Object value) {
        if (value instanceof byte[] tagged) {
            byte[] bytes = Arrays.copyOfRange(tagged, 1, tagged.length);
            return tagged[0] == 't' ? text(bytes) : CellText.of(bytes);
        }
        if (value instanceof Double real && Double.isFinite(real)) {
            return real.toString();
        }
        return value == null ? "NULL" : CellText.of(value);
    }

    private static String text(String text) {
        return text(text.getBytes(UTF_8));
    }

    /**
     * Returns an SQL expression for a TEXT value: a quoted literal or, if a script file or a terminal could alter any
     * byte, a hex literal cast to TEXT.
     */
    private static String text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        boolean plain =
                text.indexOf('\ufffd') < 0 && CellText.visible(text, true).equals(text);
        return plain ? "'" + text.replace("'", "''") + "'" : "CAST(" + CellText.of(bytes) + " AS TEXT)";
    }
}
