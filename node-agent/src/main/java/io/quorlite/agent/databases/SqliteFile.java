package io.quorlite.agent.databases;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.agent.shell.Names;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A read-only view of a SQLite file as of the time it was opened, even if other applications write to the file. */
public final class SqliteFile implements AutoCloseable {
    private static final List<String> ROWIDS = List.of("rowid", "_rowid_", "oid");

    /**
     * The table in which a cluster database stores its applied Raft log index. The import skips it. It can appear in a
     * file that was salvaged from a cluster database, for example with SQLite's {@code .recover}.
     */
    private static final String INTERNAL_TABLE = "_quorlite";

    /**
     * Matches the {@code content=} option of a full-text search table, which names the indexed table. An empty name
     * means a contentless table.
     */
    private static final Pattern CONTENT = Pattern.compile(",\\s*content\\s*=\\s*(?:'([^']*)'|\"([^\"]*)\"|(\\w+))");

    private final Path file;
    private final Connection connection;

    /**
     * The file's tables, and the CREATE statements of its indexes, views and triggers in the order in which they must
     * run.
     */
    record Schema(List<SourceTable> tables, List<String> others) {}

    private SqliteFile(Path file, Connection connection) {
        this.file = file;
        this.connection = connection;
    }

    /**
     * Opens a SQLite file for import, and checks its integrity and foreign keys.
     *
     * @param hasTempSpace tests whether SQLite's temporary directory has space for the given number of bytes
     * @throws AgentException if the file is missing, is not a SQLite database, is corrupt, or violates its foreign keys
     */
    public static SqliteFile open(Path file, LongPredicate hasTempSpace) {
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ExitCode.USAGE, "NO_FILE", "File " + file + " does not exist or is not a regular file.", "");
        }
        SqliteFile opened = null;
        boolean verified = false;
        try {
            opened = new SqliteFile(file, FileReader.connect(file, hasTempSpace));
            opened.connection.setAutoCommit(false);
            opened.requireIntact();
            verified = true;
            return opened;
        } catch (SQLException | IOException e) {
            throw new AgentException(
                    ExitCode.CORRUPTION,
                    "UNREADABLE",
                    file + " cannot be read: " + e.getMessage() + ".",
                    "If the file is a copy, copy its -wal file too. Run the command as the file's owner or as root.");
        } finally {
            if (opened != null && !verified) {
                opened.close();
            }
        }
    }

    private void requireIntact() throws SQLException {
        try {
            DatabaseCopies.checkTrees(connection);
        } catch (CorruptDatabaseException e) {
            throw new AgentException(
                    ExitCode.CORRUPTION,
                    "DAMAGED",
                    file + " is corrupt: " + e.getMessage(),
                    "To salvage the readable data, run: sqlite3 FILE .recover");
        }
        String table = text("PRAGMA foreign_key_check");
        if (table != null) {
            throw new AgentException(
                    ExitCode.CORRUPTION,
                    "FOREIGN_KEYS",
                    "Table " + table + " in " + file
                            + " violates a foreign key: some rows reference rows that do not exist.",
                    "Cluster databases enforce foreign keys. List the rows with 'PRAGMA foreign_key_check',"
                            + " then delete or fix them, in a copy of the file if necessary.");
        }
    }

    /** Runs a query and returns the first column of the first row, or null if there is no row. */
    @Nullable String text(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : null;
        }
    }

    Connection connection() {
        return connection;
    }

    Path path() {
        return file;
    }

    private interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    private <T> List<T> rows(String sql, Row<T> reading) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<T> read = new ArrayList<>();
            while (rows.next()) {
                read.add(reading.read(rows));
            }
            return read;
        }
    }

    Schema schema() throws SQLException {
        Set<String> shadowTables =
                new HashSet<>(rows("SELECT name FROM pragma_table_list WHERE type = 'shadow'", r -> r.getString(1)));
        List<SourceTable> tables = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String[] each : rows(
                "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL AND substr(name, 1, 7) <> 'sqlite_'"
                        + " AND name <> '" + INTERNAL_TABLE + "'"
                        + " ORDER BY type = 'view', type = 'trigger', rowid",
                row -> new String[] {row.getString(1), row.getString(2), row.getString(3), row.getString(4)})) {
            if (shadowTables.contains(each[2])) {
                continue; // skip shadow tables: SQLite creates them with their virtual table
            }
            if (each[0].equals("table")) {
                tables.add(table(each[1], each[3]));
            } else {
                others.add(each[3]);
            }
        }
        return new Schema(tables, others);
    }

    /**
     * A column of a table.
     *
     * @param key the column's 1-based position in the primary key; 0 if it is not part of the key
     */
    private record Column(String name, String type, int key, boolean written) {}

    private SourceTable table(String name, String sql) throws SQLException {
        List<Column> all = rows(
                "SELECT name, type, pk, hidden FROM pragma_table_xinfo(" + text(name, '\'') + ")",
                row -> new Column(
                        row.getString(1), String.valueOf(row.getString(2)), row.getInt(3), row.getInt(4) == 0));
        List<String> columns =
                all.stream().filter(Column::written).map(Column::name).toList();
        List<Column> key = all.stream()
                .filter(column -> column.key() > 0)
                .sorted((a, b) -> Integer.compare(a.key(), b.key()))
                .toList();
        boolean virtual = sql.substring(0, Math.min(sql.length(), 20))
                .toUpperCase(Locale.ROOT)
                .matches("(?s)CREATE\\s+VIRTUAL.*");
        boolean withoutRowid = rows(
                        "SELECT wr FROM pragma_table_list WHERE schema = 'main' AND name = " + text(name, '\''),
                        row -> row.getInt(1))
                .contains(1);
        boolean hasRowidAlias = key.size() == 1 && key.get(0).type().equalsIgnoreCase("INTEGER");
        String rowid = withoutRowid || hasRowidAlias ? null : rowidOf(all);
        List<String> order = rowid != null
                ? List.of(rowid)
                : key.isEmpty() ? columns : key.stream().map(Column::name).toList();
        List<String> references = rows(
                "SELECT DISTINCT \"table\" FROM pragma_foreign_key_list(" + text(name, '\'') + ")",
                row -> row.getString(1).toLowerCase(Locale.ROOT));
        return new SourceTable(name, sql, columns, rowid, order, references, virtual, virtual && isIndex(name, sql));
    }

    private static String text(String text, char quote) {
        return quote + text.replace("" + quote, "" + quote + quote) + quote;
    }

    private static @Nullable String rowidOf(List<Column> columns) {
        Stream<String> names = ROWIDS.stream()
                .filter(name ->
                        columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(name)));
        return names.findFirst().orElse(null);
    }

    /**
     * Returns whether the virtual table is an external-content full-text index, which can be rebuilt from the table
     * that it indexes.
     *
     * @throws AgentException if it is a contentless full-text index, which can be neither copied nor rebuilt
     */
    private static boolean isIndex(String name, String sql) {
        Matcher content = CONTENT.matcher(sql);
        if (!content.find()) {
            return false;
        }
        if (Stream.of(1, 2, 3).map(content::group).allMatch(other -> other == null || other.isEmpty())) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "NO_CONTENT",
                    "Table " + name
                            + " is a contentless full-text index and cannot be copied, because it does not store the"
                            + " indexed text.",
                    "Drop the table in a copy of the file, import that copy, and recreate the table in the database.");
        }
        return true;
    }

    long rows(SourceTable table) throws SQLException {
        return Long.parseLong(String.valueOf(text("SELECT count(*) FROM " + Names.quoted(table.name()))));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            // Ignored: the file was only read, so a failed close loses nothing.
        }
    }
}
