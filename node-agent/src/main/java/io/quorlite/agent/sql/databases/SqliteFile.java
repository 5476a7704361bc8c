package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.shell.Names;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.DatabaseForeignKeys;
import io.quorlite.internal.sql.statement.ReservedNames;
import io.quorlite.node.internal.host.config.TemporaryDirectory;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.Collation;
import org.sqlite.SQLiteErrorCode;

/**
 * A private copy of a SQLite file as of the time it was opened, so that other applications may write to the file. This
 * class reads only stored values. Only the node evaluates the schema's expressions and collations.
 */
public final class SqliteFile implements AutoCloseable {
    private static final List<String> ROWIDS = List.of("rowid", "_rowid_", "oid");

    /**
     * The table in which a cluster database stores its applied Raft log index. The import skips it. It can appear in a
     * file that was salvaged from a cluster database, for example with SQLite's {@code .recover}.
     */
    private static final String INTERNAL_TABLE = "_quorlite";

    /** Matches the {@code content=} option of a full-text table, which then stores no rows. */
    private static final Pattern CONTENT = Pattern.compile(",\\s*content\\s*=");

    private static final String SALVAGE =
            "If the file is a copy, copy its -wal file too. To salvage the readable data, run: sqlite3 FILE .recover";

    private final Path file;
    private final Path temp;
    private final LongPredicate hasTempSpace;
    private final TemporaryDirectory directory;
    private Connection connection;
    private Path copy;

    private SqliteFile(Path file, Path temp, LongPredicate hasTempSpace) throws SQLException, IOException {
        this.file = file;
        this.temp = temp;
        this.hasTempSpace = hasTempSpace;
        this.directory = TemporaryDirectory.in(temp);
        try {
            this.copy = newCopy(FileReader.copyBytes(file));
            this.connection = FileReader.copy(file, copy);
        } catch (SQLException | IOException | RuntimeException e) {
            deleteCopies();
            throw e;
        }
    }

    /**
     * Opens a SQLite file for import, and checks its pages.
     *
     * @param temp the directory for temporary copies of the file
     * @param hasTempSpace tests whether {@code temp} has space for the given number of bytes
     * @throws AgentException if the file is missing, is not a SQLite database, or has corrupt pages
     */
    public static SqliteFile open(Path file, Path temp, LongPredicate hasTempSpace) {
        if (!Files.isRegularFile(file)) {
            throw new AgentException(
                    ErrorKind.USAGE, "NO_FILE", "File " + file + " does not exist or is not a regular file.", "");
        }
        SqliteFile opened = null;
        boolean verified = false;
        try {
            opened = new SqliteFile(file, temp, hasTempSpace);
            opened.requireIntact();
            opened.declareCollations(opened.connection);
            opened.convertToUtf8();
            verified = true;
            return opened;
        } catch (SQLException | IOException e) {
            throw new AgentException(
                    ErrorKind.CORRUPTION, "UNREADABLE", file + " cannot be read: " + e.getMessage() + ".", adviceOn(e));
        } finally {
            if (opened != null && !verified) {
                opened.close();
            }
        }
    }

    private static String adviceOn(Exception failure) {
        String access = "Run the command as a user who can read the file and its -wal file.";
        if (!(failure instanceof SQLException sqlite)) {
            return failure instanceof AccessDeniedException ? access : "";
        }
        return switch (SQLiteErrorCode.getErrorCode(SqliteError.of(sqlite).code() & 0xff)) {
            case SQLITE_CANTOPEN, SQLITE_PERM, SQLITE_READONLY -> access;
            case SQLITE_BUSY, SQLITE_LOCKED -> "Stop the application that writes to the file.";
            case SQLITE_NOTADB -> "Decrypt or decompress the file first. To run an SQL script, use the shell's .read.";
            case SQLITE_CORRUPT -> SALVAGE;
            default -> "";
        };
    }

    /**
     * Creates an empty temporary file for a copy of the database.
     *
     * @throws AgentException if the disk has no space for {@code bytes} bytes
     */
    private Path newCopy(long bytes) throws IOException {
        if (!hasTempSpace.test(bytes)) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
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
        try (BareTrees trees = new BareTrees(connection)) {
            trees.corruption().ifPresent(finding -> {
                throw new AgentException(ErrorKind.CORRUPTION, "DAMAGED", file + " is corrupt: " + finding, SALVAGE);
            });
        }
    }

    /**
     * Declares the schema's collations, without which SQLite does not open a b-tree. The leader rebuilds the indexes
     * that they sort differently.
     */
    private void declareCollations(Connection target) throws SQLException {
        for (String name : rows(
                "SELECT * FROM (SELECT name FROM pragma_collation_list UNION SELECT coll FROM sqlite_schema tree,"
                        + " pragma_index_xinfo(tree.name) WHERE rootpage > 0) WHERE upper(name) NOT IN ('BINARY', 'NOCASE', 'RTRIM')",
                row -> row.getString(1))) {
            Collation.create(target, name, new Collation() {
                @Override
                protected int xCompare(String left, String right) {
                    return left.compareTo(right);
                }
            });
        }
    }

    /** Turns the database's foreign key setting off in the private copy. */
    public void turnForeignKeysOff() {
        try {
            execute(DatabaseForeignKeys.TURN_OFF);
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Replaces the private copy of a UTF-16 file, because a cluster's databases have UTF-8. */
    private void convertToUtf8() throws SQLException, IOException {
        if ("UTF-8".equals(text("PRAGMA encoding"))) {
            return;
        }
        List<SourceTable> tables = new ArrayList<>();
        for (String name : rows(
                "SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND name <> 'sqlite_stat4'",
                row -> row.getString(1))) {
            tables.add(table(name));
        }
        Path converted = newCopy(Files.size(copy) * 3 / 2);
        Connection utf8 = FileReader.openCopy(converted);
        try (Connection utf16 = connection) {
            try {
                declareCollations(utf8);
                new Utf8Copy(utf16, utf8).run(tables);
            } finally {
                connection = utf8;
            }
        } catch (SQLException e) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_CONVERTIBLE",
                    file + " cannot be converted from UTF-16: " + e.getMessage() + ".",
                    "Copy its data into a UTF-8 database, with the application or with sqlite3's .dump.");
        }
        Files.delete(copy);
        copy = converted;
    }

    /**
     * Writes a compacted copy in the page format of cluster databases, and returns its path. The copy is deleted by
     * {@link #close}.
     */
    Path compact() throws SQLException, IOException {
        long usedPages = number("PRAGMA page_count") - number("PRAGMA freelist_count");
        Path compacted = newCopy(usedPages * number("PRAGMA page_size"));
        execute("DROP TABLE IF EXISTS " + INTERNAL_TABLE);
        try (BareTrees trees = new BareTrees(connection)) {
            trees.compactInto(compacted);
        }
        return compacted;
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

    /** Returns the tables whose rows a client can read. An extension's table is represented by its shadow tables. */
    List<SourceTable> tables() throws SQLException {
        Set<String> shadowTables =
                new HashSet<>(rows("SELECT name FROM pragma_table_list WHERE type = 'shadow'", r -> r.getString(1)));
        List<String> opaque = new ArrayList<>(
                rows("SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage = 0", row -> row.getString(1)));
        opaque.removeIf(this::canOpen);
        opaque.forEach(table -> shadowTables.removeIf(shadow -> shadow.startsWith(table + "_")));
        List<SourceTable> tables = new ArrayList<>();
        for (String[] each : rows(
                "SELECT name, iif(rootpage = 0, sql, '') FROM sqlite_schema WHERE type = 'table'"
                        + " AND substr(name, 1, 7) <> 'sqlite_' AND name NOT IN ('" + INTERNAL_TABLE + "', "
                        + ReservedNames.SETTINGS + ") ORDER BY rowid",
                row -> new String[] {row.getString(1), row.getString(2)})) {
            if (!shadowTables.contains(each[0])
                    && !opaque.contains(each[0])
                    && !CONTENT.matcher(each[1]).find()) {
                tables.add(table(each[0]));
            }
        }
        return tables;
    }

    private boolean canOpen(String virtualTable) {
        try {
            execute("SELECT 1 FROM " + Names.quoted(virtualTable) + " LIMIT 0");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private record Column(String name, boolean inKey, boolean written) {}

    private SourceTable table(String name) throws SQLException {
        List<Column> all = rows(
                "SELECT name, pk, hidden FROM pragma_table_xinfo(" + text(name, '\'') + ")",
                row -> new Column(row.getString(1), row.getInt(2) > 0, row.getInt(3) == 0));
        List<String> columns =
                all.stream().filter(Column::written).map(Column::name).toList();
        boolean withoutRowid = rows(
                        "SELECT wr FROM pragma_table_list WHERE schema = 'main' AND name = " + text(name, '\''),
                        row -> row.getInt(1))
                .contains(1);
        String keyIndex = text("SELECT name FROM pragma_index_list(" + text(name, '\'') + ") WHERE origin = 'pk'");
        boolean hasRowidAlias = keyIndex == null && all.stream().anyMatch(Column::inKey);
        String rowid = withoutRowid || hasRowidAlias ? null : rowidOf(all);
        String scan = withoutRowid && keyIndex != null ? "INDEXED BY " + Names.quoted(keyIndex) : "NOT INDEXED";
        return new SourceTable(name, columns, rowid, scan);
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
            for (SourceTable table : tables()) {
                rows.put(table.name(), rows(table));
            }
            return rows;
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    long rows(SourceTable table) throws SQLException {
        return number("SELECT count(*) FROM " + table.from());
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
