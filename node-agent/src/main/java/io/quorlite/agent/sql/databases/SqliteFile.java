package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.shell.Names;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.internal.sql.statement.DatabaseForeignKeys;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/** A private copy of a SQLite file as of the time it was opened, so that other applications may write to the file. */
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

    /** Matches SQLite's error for a function that only the file's own application defines. */
    private static final Pattern UNKNOWN_FUNCTION = Pattern.compile("(?:no such|unknown) function: ([^()]+)");

    private static final int UNKNOWN_FUNCTIONS_MAX = 100;

    private final Path file;
    private final Path temp;
    private final LongPredicate hasTempSpace;
    private final TemporaryDirectory directory;
    private final Connection connection;

    /**
     * The file's tables, and the CREATE statements of its other objects.
     *
     * @param others the triggers and views, in the order in which they must be created
     */
    record Schema(List<SourceTable> tables, List<String> indexes, List<String> others) {}

    private SqliteFile(Path file, Path temp, LongPredicate hasTempSpace) throws SQLException, IOException {
        this.file = file;
        this.temp = temp;
        this.hasTempSpace = hasTempSpace;
        this.directory = TemporaryDirectory.in(temp);
        try {
            this.connection = FileReader.copy(file, newCopy(FileReader.copyBytes(file)));
        } catch (SQLException | IOException | RuntimeException e) {
            deleteCopies();
            throw e;
        }
    }

    /**
     * Opens a SQLite file for import, and checks its integrity. Checks its foreign keys too, unless it was exported from a database that has them off.
     *
     * @param temp the directory for temporary copies of the file
     * @param hasTempSpace tests whether {@code temp} has space for the given number of bytes
     * @throws AgentException if the file is missing, is not a SQLite database, is corrupt, or violates its foreign keys
     */
    public static SqliteFile open(Path file, Path temp, LongPredicate hasTempSpace) {
        return open(file, temp, hasTempSpace, true);
    }

    /** Opens a file that was saved from a cluster database, like {@link #open}. Its rows are not checked against its foreign keys. */
    public static SqliteFile openSaved(Path file, Path temp, LongPredicate hasTempSpace) {
        return open(file, temp, hasTempSpace, false);
    }

    private static SqliteFile open(Path file, Path temp, LongPredicate hasTempSpace, boolean checksForeignKeys) {
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ExitCode.USAGE, "NO_FILE", "File " + file + " does not exist or is not a regular file.", "");
        }
        SqliteFile opened = null;
        boolean verified = false;
        try {
            opened = new SqliteFile(file, temp, hasTempSpace);
            opened.requireIntact();
            if (checksForeignKeys && "1".equals(opened.text(DatabaseForeignKeys.IS_ON))) {
                opened.requireForeignKeys();
            }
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

    /**
     * Creates an empty temporary file for a copy of the database.
     *
     * @throws AgentException if the disk has no space for {@code bytes} bytes
     */
    private Path newCopy(long bytes) throws IOException {
        if (!hasTempSpace.test(bytes)) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_ROOM",
                    "Not enough free disk space in " + temp + " for a temporary copy of " + file + " (" + bytes
                            + " bytes). An import makes up to two copies.",
                    "Set SQLITE_TMPDIR to a directory with more free space.");
        }
        return Files.createTempFile(directory.path(), "", ".db");
    }

    private void deleteCopies() {
        try {
            directory.close();
        } catch (IOException e) {
            // The next command that creates a temporary directory retries the deletion.
        }
    }

    private void requireIntact() throws SQLException {
        try {
            checkTrees();
        } catch (CorruptDatabaseException e) {
            throw new AgentException(
                    ExitCode.CORRUPTION,
                    "DAMAGED",
                    file + " is corrupt: " + e.getMessage(),
                    "To salvage the readable data, run: sqlite3 FILE .recover");
        }
    }

    private void requireForeignKeys() throws SQLException {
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

    private void checkTrees() throws SQLException {
        try {
            DatabaseCopies.checkReachableTrees(connection);
        } catch (SQLException e) {
            if (unknownFunction(e) == null) {
                throw e;
            }
            execute("PRAGMA ignore_check_constraints = ON");
            DatabaseCopies.checkReachableTrees(connection);
        }
    }

    private static @Nullable String unknownFunction(SQLException failure) {
        Matcher unknown = UNKNOWN_FUNCTION.matcher(String.valueOf(failure.getMessage()));
        return unknown.find() ? unknown.group(1) : null;
    }

    boolean isUtf8() throws SQLException {
        return "UTF-8".equals(text("PRAGMA encoding"));
    }

    /** Writes a compacted copy in the page format of cluster databases, and returns its path. The copy is deleted by {@link #close}. */
    Path compact() throws SQLException, IOException {
        long usedPages = number("PRAGMA page_count") - number("PRAGMA freelist_count");
        Path compacted = newCopy(usedPages * number("PRAGMA page_size"));
        execute("DROP TABLE IF EXISTS " + INTERNAL_TABLE);
        execute("PRAGMA page_size = " + DatabasePages.BYTES);
        execute("PRAGMA auto_vacuum = INCREMENTAL");
        for (int declared = 0; ; declared++) {
            // VACUUM INTO, unlike VACUUM, preserves the rowids of all tables.
            try (PreparedStatement vacuum = connection.prepareStatement("VACUUM INTO ?")) {
                vacuum.setString(1, compacted.toAbsolutePath().toString());
                vacuum.execute();
                return compacted;
            } catch (SQLException e) {
                String function = unknownFunction(e);
                if (function == null || declared == UNKNOWN_FUNCTIONS_MAX) {
                    throw e;
                }
                declare(function);
                Files.write(compacted, new byte[0]);
            }
        }
    }

    /**
     * Registers a stub for a user-defined SQL function that the file's schema uses. SQLite needs the function to exist
     * to create an index or a constraint, but copies the rows without calling it.
     */
    private void declare(String function) throws SQLException {
        Function failing = new Function() {
            @Override
            protected void xFunc() throws SQLException {
                error("cannot evaluate the application's function " + function);
            }
        };
        Function.create(connection, function, failing, Function.FLAG_DETERMINISTIC);
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private long number(String sql) throws SQLException {
        return Long.parseLong(String.valueOf(text(sql)));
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
        List<String> indexes = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String[] each : rows(
                "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL AND substr(name, 1, 7) <> 'sqlite_'"
                        + " AND name NOT IN ('" + INTERNAL_TABLE + "', '" + DatabaseForeignKeys.VIEW + "')"
                        + " ORDER BY type = 'view', type = 'trigger', rowid",
                row -> new String[] {row.getString(1), row.getString(2), row.getString(3), row.getString(4)})) {
            if (shadowTables.contains(each[2])) {
                continue; // skip shadow tables: SQLite creates them with their virtual table
            }
            if (each[0].equals("table")) {
                tables.add(table(each[1], each[3]));
            } else if (each[0].equals("index")) {
                indexes.add(each[3]);
            } else {
                others.add(each[3]);
            }
        }
        return new Schema(tables, indexes, others);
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
        Matcher content = CONTENT.matcher(sql);
        boolean index = virtual && content.find();
        boolean contentless =
                index && Stream.of(1, 2, 3).map(content::group).allMatch(other -> other == null || other.isEmpty());
        return new SourceTable(name, sql, columns, rowid, order, references, virtual, index, contentless);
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

    /** Returns the row count of each table, by table name. */
    public Map<String, Long> rowCounts() {
        try {
            Map<String, Long> rows = new LinkedHashMap<>();
            for (SourceTable table : schema().tables()) {
                if (!table.index()) {
                    rows.put(table.name(), rows(table));
                }
            }
            return rows;
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    long rows(SourceTable table) throws SQLException {
        return number("SELECT count(*) FROM " + Names.quoted(table.name()));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            // Ignored: the copy is about to be deleted, so a failed close loses nothing.
        } finally {
            deleteCopies();
        }
    }
}
