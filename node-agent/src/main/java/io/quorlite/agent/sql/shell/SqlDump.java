package io.quorlite.agent.sql.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.statement.DatabaseDates;
import io.quorlite.internal.sql.statement.ReservedNames;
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
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.StringJoiner;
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
    /** The number of rows between checks for a cancellation or a closed output pipe. */
    private static final int CHECK_ROWS = 1_000;

    /**
     * The most bytes of TEXT and BLOB values in one statement. In hex, they fit a node's limit of 1,000,000 bytes of
     * SQL.
     */
    private static final int STATEMENT_VALUE_BYTES_MAX = 384 << 10;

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
                                .formatted(text(entry.name), text(entry.sql)));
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
            selected.addAll(column("SELECT tbl_name FROM sqlite_schema WHERE tbl_name LIKE " + text(pattern)));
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

    /**
     * Prints a table's rows. Virtual tables refer to rowids, so a row has its rowid unless SQLite would assign the
     * same.
     */
    private void printRows(String table, @Nullable String rowidName) throws SQLException {
        List<String> names = new Catalog(connection)
                .columns("main", table, false).stream().map(Names::quoted).toList();
        String into = "INSERT INTO " + Names.quoted(table);
        String staging = "temp." + Names.quoted("large values of " + table);
        boolean staged = false;
        long lastRowid = 0;
        // Read TEXT and BLOB values as bytes, prefixed with 't' or 'b' for the type, because the driver returns
        // invalid UTF-8 as a BLOB.
        List<String> columns = names.stream()
                .map(name ->
                        "CASE typeof(%1$s) WHEN 'text' THEN CAST('t' || %1$s AS BLOB) WHEN 'blob' THEN CAST('b' || %1$s AS BLOB) ELSE %1$s END"
                                .formatted(name))
                .toList();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT " + String.join(",", columns) + (rowidName == null ? "" : "," + rowidName)
                                + " FROM main." + Names.quoted(table) + " NOT INDEXED")) {
            for (long count = 0; rows.next(); count++) {
                if (count % CHECK_ROWS == 0 && stopped.getAsBoolean()) {
                    throw new AgentException(
                            ErrorKind.USAGE, "CANCELLED", "The dump was interrupted, and is incomplete.", "");
                }
                long rowid = rowidName == null ? lastRowid + 1 : rows.getLong(columns.size() + 1);
                String start = rowid == lastRowid + 1
                        ? " VALUES("
                        : "(" + rowidName + "," + String.join(",", names) + ") VALUES(" + rowid + ",";
                lastRowid = rowid;
                StringJoiner insert = new StringJoiner(",", into + start, ");");
                int inlineBytes = 0;
                for (int i = 1; i <= columns.size(); i++) {
                    Object value = rows.getObject(i);
                    if (value instanceof byte[] tagged && inlineBytes + tagged.length > STATEMENT_VALUE_BYTES_MAX) {
                        if (!staged) {
                            out.accept("CREATE TABLE " + staging + "(i INTEGER PRIMARY KEY,v);");
                            staged = true;
                        }
                        insert.add(printInChunks(staging, i, tagged));
                    } else {
                        inlineBytes += value instanceof byte[] small ? small.length : 0;
                        insert.add(literal(value));
                    }
                }
                out.accept(insert.toString());
            }
        } catch (SQLException e) {
            if (Condition.TOO_LARGE.sqlState().equals(e.getSQLState())) {
                throw inexact(table, "its rows exceed a limit (" + e.getMessage() + ")");
            }
            throw e;
        }
        if (staged) {
            out.accept("DROP TABLE " + staging + ";");
        }
    }

    /**
     * Prints the statements that assemble a large value in a temporary table, and returns an expression for the value.
     */
    private String printInChunks(String staging, int column, byte[] tagged) {
        out.accept("REPLACE INTO " + staging + " VALUES(" + column + ",x'');");
        for (int at = 1; at < tagged.length; at += STATEMENT_VALUE_BYTES_MAX) {
            byte[] chunk = Arrays.copyOfRange(tagged, at, Math.min(tagged.length, at + STATEMENT_VALUE_BYTES_MAX));
            out.accept(
                    "UPDATE " + staging + " SET v=CAST(v||" + CellText.of(chunk) + " AS BLOB) WHERE i=" + column + ";");
        }
        return "(SELECT " + (tagged[0] == 't' ? "CAST(v AS TEXT)" : "v") + " FROM " + staging + " WHERE i=" + column
                + ")";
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
            out.accept("DELETE FROM sqlite_sequence WHERE name=" + text(table) + ";");
            out.accept("INSERT INTO sqlite_sequence VALUES(" + text(table) + "," + counter + ");");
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
     * byte or the node would take the text for a reserved name, a hex literal cast to TEXT.
     */
    private static String text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        boolean plain = text.indexOf('\ufffd') < 0
                && CellText.visible(text, true).equals(text)
                && !text.regionMatches(true, 0, ReservedNames.PREFIX, 0, ReservedNames.PREFIX.length());
        return plain ? "'" + text.replace("'", "''") + "'" : "CAST(" + CellText.of(bytes) + " AS TEXT)";
    }
}
