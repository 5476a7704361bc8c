package io.quorlite.agent.databases;

import io.quorlite.agent.databases.SqliteFile.Schema;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.agent.shell.Names;
import io.quorlite.agent.shell.SqlErrors;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Copies a SQLite file into an empty database: first the tables and their rows, then indexes, views and triggers.
 * Tables with cyclic foreign keys are filled together from temporary staging tables. Not thread-safe.
 */
public final class Transfer implements AutoCloseable {
    /**
     * The maximum number of rows that the import inserts in one transaction. A transaction must fit in one Raft log
     * entry.
     */
    private static final int BATCH_ROWS = 5_000;

    private static final int BATCH_BYTES = 1 << 20;

    /**
     * The largest row that can be imported, in bytes: the cluster's size limit for an SQL transaction, minus a margin
     * for overhead.
     */
    private static final int ROW_BYTES_MAX = 8_000_000;

    /** A callback that receives the number of rows copied or compared so far. */
    public interface Progress {
        void copied(String table, long rows);

        void compared(String table, long rows);
    }

    private final SqliteFile source;
    private final ImportTarget target;
    private final Progress progress;
    private final Schema schema;

    public Transfer(SqliteFile source, DataSource target, Progress progress) {
        this.source = source;
        this.target = new ImportTarget(target);
        this.progress = progress;
        try {
            this.schema = source.schema();
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Returns the row count of each source table, by table name. */
    public Map<String, Long> contents() {
        try {
            Map<String, Long> rows = new LinkedHashMap<>();
            for (SourceTable table : schema.tables()) {
                if (!table.index()) {
                    rows.put(table.name(), source.rows(table));
                }
            }
            return rows;
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /**
     * Checks that the target database is empty.
     *
     * @throws AgentException if it contains any schema object
     */
    public void requireEmpty() {
        try {
            String table = target.text("SELECT name FROM sqlite_schema LIMIT 1");
            if (table != null) {
                throw new AgentException(
                        ExitCode.CONFLICT,
                        "NOT_EMPTY",
                        "The target database is not empty: it already contains " + table + ". Nothing was changed.",
                        "Choose another database name, or drop the existing database first.");
            }
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Copies the schema, the rows, the AUTOINCREMENT counters, {@code user_version} and {@code application_id}. */
    public void copy() {
        try {
            FillOrder order = FillOrder.of(schema.tables());
            for (SourceTable table : schema.tables()) {
                target.execute(table.sql());
            }
            for (SourceTable table : order.oneByOne()) {
                fill(table, table.insertRow(), false);
            }
            fillTogether(order.together());
            for (SourceTable table : schema.tables()) {
                if (table.index()) {
                    String name = Names.quoted(table.name());
                    target.execute("INSERT INTO " + name + "(" + name + ") VALUES ('rebuild')");
                }
            }
            copySequences();
            for (String sql : schema.others()) {
                target.execute(sql);
            }
            if (source.text("SELECT name FROM sqlite_schema WHERE name = 'sqlite_stat1'") != null) {
                target.execute("ANALYZE");
            }
            for (String number : List.of("user_version", "application_id")) {
                String value = source.text("PRAGMA " + number);
                if (value != null && !value.equals("0")) {
                    target.execute("PRAGMA " + number + " = " + value);
                }
            }
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    /**
     * Copies a table's rows in batches.
     *
     * @param numbered whether to prepend a sequence number to each row's values
     */
    private void fill(SourceTable table, String insert, boolean numbered) throws SQLException {
        List<@Nullable Object[]> batch = new ArrayList<>();
        long bytes = 0;
        long count = 0;
        try (Statement statement = source.connection().createStatement();
                ResultSet rows = statement.executeQuery(table.select())) {
            while (rows.next()) {
                @Nullable Object[] row = Rows.read(rows);
                long size = Rows.bytes(row);
                requireRowSize(table, ++count, size);
                if (batch.size() >= BATCH_ROWS || !batch.isEmpty() && bytes + size > BATCH_BYTES) {
                    target.insert(insert, batch);
                    progress.copied(table.name(), count - 1);
                    batch = new ArrayList<>();
                    bytes = 0;
                }
                batch.add(numbered ? Rows.prepend(count, row) : row);
                bytes += size;
            }
        }
        if (!batch.isEmpty()) {
            target.insert(insert, batch);
        }
        progress.copied(table.name(), count);
    }

    private static void requireRowSize(SourceTable table, long number, long bytes) {
        if (bytes > ROW_BYTES_MAX) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "TOO_LARGE",
                    "Row " + number + " of table " + table.name() + " is too large: " + bytes
                            + " bytes, and the limit is " + ROW_BYTES_MAX + ".",
                    "Store large values outside the database, or split them across several rows.");
        }
    }

    /**
     * Copies the rows of tables whose foreign keys form a cycle. There may be no valid order for inserting them in
     * batches, so the rows are first copied into staging tables, and then moved in one transaction with deferred
     * foreign key checks.
     */
    private void fillTogether(List<SourceTable> tables) throws SQLException {
        StringBuilder all = new StringBuilder("PRAGMA defer_foreign_keys = ON;");
        for (SourceTable table : tables) {
            String stagingTable = Names.quoted("import of " + table.name());
            String columns = IntStream.range(0, table.values().size())
                    .mapToObj(i -> "c" + i)
                    .collect(Collectors.joining(", "));
            target.execute("CREATE TABLE " + stagingTable + " (number INTEGER PRIMARY KEY, " + columns + ")");
            fill(
                    table,
                    "INSERT INTO " + stagingTable + " VALUES (?"
                            + ", ?".repeat(table.values().size()) + ")",
                    true);
            all.append(table.insert() + "SELECT " + columns + " FROM " + stagingTable + " ORDER BY number;");
        }
        for (SourceTable table : tables) {
            all.append("DROP TABLE " + Names.quoted("import of " + table.name()) + ";");
        }
        if (!tables.isEmpty()) {
            target.executeAndDropSources(all.toString());
        }
    }

    /** Copies the AUTOINCREMENT counters in {@code sqlite_sequence}. */
    private void copySequences() throws SQLException {
        if (source.text("SELECT name FROM sqlite_schema WHERE name = 'sqlite_sequence'") == null) {
            return;
        }
        for (SourceTable table : schema.tables()) {
            String name = "'" + table.name().replace("'", "''") + "'";
            String last = source.text("SELECT seq FROM sqlite_sequence WHERE name = " + name);
            if (last != null) {
                target.execute("DELETE FROM sqlite_sequence WHERE name = " + name
                        + "; INSERT INTO sqlite_sequence VALUES (" + name + ", " + last + ")");
            }
        }
    }

    /**
     * Compares all tables with the source file.
     *
     * @throws AgentException if a table differs, naming the first differing row
     */
    public void compare() {
        try {
            for (SourceTable table : schema.tables()) {
                if (!table.index()) {
                    new TableComparison(source, target, progress).compare(table);
                }
            }
        } catch (SQLException e) {
            throw SqlErrors.of(e);
        }
    }

    @Override
    public void close() {
        target.close();
    }
}
