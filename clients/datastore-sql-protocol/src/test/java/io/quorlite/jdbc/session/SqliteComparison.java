package io.quorlite.jdbc.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs SQL on both a session and plain SQLite, and compares all their results and errors. */
public final class SqliteComparison implements AutoCloseable {
    /**
     * Lists the tables to compare. Excludes shadow tables, whose contents depend on transaction boundaries, and
     * ANALYZE's row samples.
     */
    private static final String TABLES =
            "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'virtual')"
                    + " AND name NOT IN ('sqlite_schema', 'sqlite_stat4') ORDER BY name";

    private static final String SCHEMA = "SELECT type, name, tbl_name, sql FROM sqlite_schema";

    private static final int REPEATED_MAX = 20;

    private final Session session;
    private final Session sqlite;
    private final List<String> done = new ArrayList<>();

    /**
     * Opens the plain SQLite database.
     *
     * @param file its path, which must not exist
     */
    public SqliteComparison(Session session, Path file) throws SessionException {
        this.session = session;
        this.sqlite = new PlainSessionSource(file).open();
    }

    /** Runs SQL on both databases, and asserts that the results match. */
    public void run(String sql, @Nullable Object... values) {
        done.add(sql);
        assertThat(difference(sql, values))
                .as(() -> "the last of these:\n" + String.join(";\n", done))
                .isEmpty();
    }

    /** Runs SQL on both databases. Returns a description of any difference, or an empty string. */
    String difference(String sql, @Nullable Object... values) {
        boolean repeatable = !session.inTransaction();
        String actual = answer(session, sql, values);
        for (int i = 0; repeatable && actual.startsWith(Condition.CONFLICT.sqlState()) && i < REPEATED_MAX; i++) {
            actual = answer(
                    session, sql, values); // retry as an application would: the leader may change on a busy machine
        }
        if (actual.startsWith(Condition.OUT_OF_RANGE.sqlState())
                && Arrays.stream(values)
                        .anyMatch(value -> value instanceof Long big && Math.abs((double) big) >= 0x1p53)) {
            return ""; // SQLite would round the parameter for a REAL column, and Quorlite has not run the statement
        }
        String expected = answer(sqlite, sql, values);
        return actual.equals(expected) ? "" : sql + "\nSQLite: " + expected + "\nhere:   " + actual + "\n";
    }

    /**
     * Asserts that {@code reading}, a session on the tested database, sees the same schema and rows as plain SQLite.
     */
    public void compareTables(Session reading) throws SessionException {
        String tables = answer(sqlite, TABLES);
        assertThat(answer(reading, TABLES)).isEqualTo(tables);
        assertThat(answer(reading, SCHEMA)).isEqualTo(answer(sqlite, SCHEMA));
        for (@Nullable Object[] table :
                rows(sqlite.execute(Request.of(TABLES)).all().get(0)).first().rows()) {
            String name = String.valueOf(table[0]);
            // ANALYZE visits the tables in the order of a hash table, whose size depends on the earlier schemas.
            String order = name.startsWith("sqlite_stat") ? " ORDER BY tbl, idx" : "";
            String sql = "SELECT * FROM main.\"" + name.replace("\"", "\"\"") + '"' + order;
            assertThat(answer(reading, sql))
                    .as(() -> sql + " after:\n" + String.join(";\n", done))
                    .isEqualTo(answer(sqlite, sql));
        }
    }

    /**
     * Asserts that both sessions have the same TEMP objects and rows, and drops those objects, which may hide tables of
     * the database.
     */
    public void compareAndDropTempObjects() throws SessionException {
        String all =
                "SELECT type, name FROM sqlite_temp_schema WHERE type <> 'index' AND name NOT LIKE 'sqlite%' ORDER BY type DESC, name";
        run(all);
        run("BEGIN IMMEDIATE");
        run("PRAGMA defer_foreign_keys = ON");
        for (@Nullable Object[] one :
                rows(sqlite.execute(Request.of(all)).all().get(0)).first().rows()) {
            if ("table".equals(one[0])) {
                run("SELECT * FROM temp." + one[1]);
            }
            run("DROP " + one[0] + " temp." + one[1]);
        }
        run("PRAGMA defer_foreign_keys = OFF"); // forgets the violations
        run("COMMIT");
    }

    /**
     * Runs {@code VACUUM} on both databases while every table has an index. Quorlite keeps all rowids, whereas SQLite
     * renumbers the rows of a table without an index.
     */
    public void vacuumKeepingRowids() throws SessionException {
        // Shadow tables are found by name, because pragma_table_list misses them if a TEMP table hides their virtual
        // table.
        String all =
                "SELECT name FROM main.sqlite_schema t WHERE type = 'table' AND rootpage > 0 AND name NOT LIKE 'sqlite%'"
                        + " AND NOT EXISTS (SELECT 1 FROM main.sqlite_schema v"
                        + " WHERE v.type = 'table' AND v.rootpage = 0 AND t.name GLOB v.name || '_*')";
        List<String> tables = rows(sqlite.execute(Request.of(all)).all().get(0)).first().rows().stream()
                .map(row -> String.valueOf(row[0]))
                .toList();
        tables.forEach(table -> run("CREATE INDEX main.rowids_" + table + " ON " + table + "(1 + 1)"));
        run("VACUUM");
        tables.forEach(table -> run("DROP INDEX main.rowids_" + table));
    }

    /** Drops all views and tables on both databases, in one transaction. */
    public void clear() throws SessionException {
        run("BEGIN IMMEDIATE");
        run("PRAGMA defer_foreign_keys = ON");
        String all = "SELECT type, name FROM sqlite_schema WHERE type IN ('view', 'table') AND name NOT LIKE 'sqlite%'"
                + " AND name NOT IN (SELECT name FROM pragma_table_list WHERE type = 'shadow') ORDER BY type DESC, rowid DESC";
        for (@Nullable Object[] one :
                rows(sqlite.execute(Request.of(all)).all().get(0)).first().rows()) {
            run("DROP " + one[0] + " " + one[1]);
        }
        run("COMMIT");
    }

    private static Rows rows(Result result) {
        Rows rows = result.rows();
        if (rows == null) {
            throw new AssertionError("no rows");
        }
        return rows;
    }

    /** Runs SQL and returns its complete results or its error, as a string. */
    private static String answer(Session session, String sql, @Nullable Object... values) {
        StringBuilder said = new StringBuilder();
        try {
            for (Result result : session.execute(Request.of(sql, values)).all()) {
                said.append(result.changes()).append(" changes");
                // An upsert that updates reports an earlier rowid, possibly that of a failed statement.
                if (!sql.contains("DO UPDATE")) {
                    said.append(", row ").append(result.insertedRowid());
                }
                if (result.rows() != null) {
                    said.append('\n').append(result.rows().columns());
                    for (Page page = result.rows().first(); ; page = session.fetch(page.cursor(), Request.PAGE_ROWS)) {
                        page.rows().forEach(row -> said.append('\n').append(text(row)));
                        if (page.last()) {
                            break;
                        }
                    }
                }
                said.append('\n');
            }
        } catch (SessionException e) {
            said.append(e.sqlState()).append(' ').append(e.code()).append(' ').append(e.getMessage());
        }
        return said.append(session.inTransaction() ? "\nin a transaction" : "").toString();
    }

    private static String text(@Nullable Object[] row) {
        return Arrays.stream(row).map(SqliteComparison::text).collect(Collectors.joining(" | "));
    }

    private static String text(@Nullable Object value) {
        if (value instanceof byte[] blob) {
            return "x'" + HexFormat.of().formatHex(blob) + "'";
        }
        return value instanceof String text ? '"' + text + '"' : String.valueOf(value);
    }

    /** Closes both sessions. */
    @Override
    public void close() {
        session.close();
        sqlite.close();
    }
}
