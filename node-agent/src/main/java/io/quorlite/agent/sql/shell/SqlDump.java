package io.quorlite.agent.sql.shell;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.statement.DatabaseDates;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The shell command {@code .dump}, which prints a database as an SQL script in the format of {@code sqlite3}. Not
 * thread-safe.
 */
final class SqlDump {

    private static final List<String> ROWID_NAMES = List.of("rowid", "_rowid_", "oid");

    /** Matches the definition of a virtual table whose module reports all its shadow tables to SQLite. */
    private static final Pattern BUILT_IN_MODULE = Pattern.compile("(?i)\\bUSING\\s+(fts[345]|rtree)");

    private static final Pattern CHECK = Pattern.compile("(?i)\\bCHECK\\b");

    /** Finds the tables whose rowid is not one of their columns. */
    private static final String IMPLICIT_ROWIDS = """
        SELECT t.name FROM pragma_table_list t WHERE t.schema = 'main' AND t.type IN ('table', 'shadow') AND NOT t.wr
        AND EXISTS(SELECT 1 FROM pragma_table_info(t.name, 'main') WHERE pk)
            = EXISTS(SELECT 1 FROM pragma_index_list(t.name, 'main') WHERE origin = 'pk')""";

    private record SchemaEntry(String type, String name, String table, String sql) {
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
     * @param out prints one or more statements, and a line break after them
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
                    ErrorKind.USAGE,
                    "There are only temporary tables, which a dump omits; copy them with CREATE TABLE … AS SELECT.");
        }
        if (entries.isEmpty() && !patterns.isEmpty()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_TABLE",
                    "No stored table or view matches " + String.join(" or ", patterns) + ".",
                    "See: .tables");
        }
        entries.forEach(SqlDump::requireExactDefinition);
        out.accept("PRAGMA foreign_keys=OFF;");
        out.accept("BEGIN TRANSACTION;");
        boolean complete = false;
        try {
            String form = new Catalog(connection).dateClass();
            if (form != null) {
                out.accept("PRAGMA " + DatabaseDates.DUMP_PRAGMA + "=" + (form.equals("utc") ? "utc;" : "explicit;"));
            }
            printAll(entries);
            if (patterns.isEmpty()) {
                printSettings();
            }
            complete = true;
        } finally {
            out.accept(complete ? "COMMIT;" : "ROLLBACK; -- the dump is incomplete");
        }
    }

    private static void requireExactDefinition(SchemaEntry entry) {
        for (SqlTokens tokens = new SqlTokens(entry.sql); tokens.next(); ) {
            if (entry.sql.substring(tokens.start(), tokens.end()).contains("\r\n")) {
                throw inexact(entry.name, "its definition has a quoted CRLF, which a script would load as LF");
            }
        }
    }

    private static AgentException inexact(String name, String reason) {
        return new AgentException(
                ErrorKind.USAGE,
                "NOT_DUMPABLE",
                "Cannot dump " + name + ": " + reason + ".",
                Advice.of("For an exact copy, run: ", Step.of("sql export", "DATABASE FILE")));
    }

    private void printSettings() throws SQLException {
        for (String pragma : List.of("PRAGMA user_version", "PRAGMA application_id")) {
            String value = column(pragma).get(0);
            if (!value.equals("0")) {
                out.accept(pragma + "=" + value + ";");
            }
        }
        try (Statement statement = connection.createStatement()) {
            if (statement.execute("PRAGMA quorlite_foreign_keys")) { // plain SQLite returns no result
                try (ResultSet setting = statement.getResultSet()) {
                    if (setting.next() && !setting.getBoolean(1)) {
                        out.accept("PRAGMA quorlite_foreign_keys=OFF;");
                    }
                }
            }
        }
    }

    private void printAll(List<SchemaEntry> entries) throws SQLException {
        // Stored rows may violate a CHECK, for example after an import.
        boolean hasChecks =
                entries.stream().anyMatch(entry -> CHECK.matcher(entry.sql).find());
        if (hasChecks) {
            out.accept("PRAGMA ignore_check_constraints=ON;");
        }
        boolean editsSchema = entries.stream().anyMatch(SchemaEntry::isVirtual);
        if (editsSchema) {
            out.accept("PRAGMA writable_schema=ON;");
        }
        // Each of these queries reads the whole schema, so it must not run for each table.
        Set<String> implicitRowids = new HashSet<>(column(IMPLICIT_ROWIDS));
        Map<String, List<String>> counters = counters();
        for (SchemaEntry entry : entries) {
            if (entry.isVirtual()) {
                // Insert the virtual table directly into sqlite_schema. CREATE VIRTUAL TABLE would also create and fill
                // its shadow tables, which the dump already contains as ordinary tables.
                out.accept(
                        "INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql) VALUES('table',%1$s,%1$s,0,%2$s);"
                                .formatted(DumpedRows.text(entry.name), DumpedRows.text(entry.sql)));
            } else {
                out.accept(SqlText.split(entry.sql).get(0).sql()
                        + ";"); // split() drops a trailing comment, which would hide the ";"
                if (entry.isTable()) {
                    printRows(entry.name, implicitRowids.contains(entry.name) ? rowidName(entry.name) : null);
                    printCounters(entry.name, counters.getOrDefault(entry.name, List.of()));
                }
            }
        }
        if (editsSchema) {
            out.accept("PRAGMA writable_schema=RESET;");
        }
        if (hasChecks) {
            out.accept("PRAGMA ignore_check_constraints=OFF;");
        }
    }

    /**
     * Returns the selected objects, tables first. A table's indexes, triggers and shadow tables are selected with it.
     */
    private List<SchemaEntry> entries(List<String> patterns) throws SQLException {
        List<SchemaEntry> entries = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql NOT NULL AND name NOT GLOB 'sqlite_*'")) {
            while (rows.next()) {
                entries.add(
                        new SchemaEntry(rows.getString(1), rows.getString(2), rows.getString(3), rows.getString(4)));
            }
        }
        if (!patterns.isEmpty()) {
            Set<String> selected = selectedTables(patterns, entries);
            entries.removeIf(entry -> !selected.contains(entry.table));
        }
        entries.sort(Comparator.comparing(entry -> entry.isTable() ? 0 : entry.type.equals("trigger") ? 2 : 1));
        return entries;
    }

    /**
     * Returns the tables and views that match a pattern, and their shadow tables. An extension need not report its
     * shadow tables, so all tables that are named after its virtual table count.
     */
    private Set<String> selectedTables(List<String> patterns, List<SchemaEntry> entries) throws SQLException {
        Set<String> selected = new HashSet<>();
        for (String pattern : patterns) {
            selected.addAll(
                    column("SELECT tbl_name FROM sqlite_schema WHERE tbl_name LIKE " + DumpedRows.text(pattern)));
        }
        NavigableSet<String> shadows =
                new TreeSet<>(column("SELECT name FROM pragma_table_list WHERE type = 'shadow'"));
        NavigableSet<String> tables = new TreeSet<>(column("SELECT name FROM pragma_table_list WHERE type <> 'view'"));
        for (SchemaEntry entry : entries) {
            if (entry.isVirtual() && selected.contains(entry.name)) {
                NavigableSet<String> candidates =
                        BUILT_IN_MODULE.matcher(entry.sql).find() ? shadows : tables;
                selected.addAll(candidates.subSet(entry.name + '_', entry.name + (char) ('_' + 1)));
            }
        }
        return selected;
    }

    /** Returns the name by which SQL reaches a table's implicit rowid; null if columns have taken all such names. */
    private @Nullable String rowidName(String table) throws SQLException {
        List<String> taken = new Catalog(connection).columns("main", table, true);
        return ROWID_NAMES.stream()
                .filter(name -> taken.stream().noneMatch(name::equalsIgnoreCase))
                .findFirst()
                .orElse(null);
    }

    /** Prints a table's rows. */
    private void printRows(String table, @Nullable String rowidName) throws SQLException {
        List<String> columns = new Catalog(connection)
                .columns("main", table, false).stream().map(Names::quoted).toList();
        try {
            new DumpedRows(table, columns, rowidName, out).print(connection, stopped);
        } catch (SQLException e) {
            if (Condition.TOO_LARGE.sqlState().equals(e.getSQLState())) {
                throw inexact(table, "its rows exceed a limit (" + e.getMessage() + ")");
            }
            throw e;
        }
    }

    /** Returns the {@code AUTOINCREMENT} counters as SQL literals, by table. */
    private Map<String, List<String>> counters() throws SQLException {
        Map<String, List<String>> counters = new HashMap<>();
        if (column("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'").isEmpty()) {
            return counters;
        }
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT name, quote(seq) FROM main.sqlite_sequence WHERE typeof(name) = 'text'")) {
            while (rows.next()) {
                counters.computeIfAbsent(rows.getString(1), table -> new ArrayList<>())
                        .add(rows.getString(2));
            }
        }
        return counters;
    }

    private void printCounters(String table, List<String> counters) {
        for (String counter : counters) {
            out.accept("DELETE FROM sqlite_sequence WHERE name=" + DumpedRows.text(table) + ";");
            out.accept("INSERT INTO sqlite_sequence VALUES(" + DumpedRows.text(table) + "," + counter + ");");
        }
    }

    private List<String> column(String query) throws SQLException {
        return new Catalog(connection).texts(query);
    }
}
