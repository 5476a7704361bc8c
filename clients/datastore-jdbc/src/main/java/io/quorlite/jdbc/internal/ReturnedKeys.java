package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.internal.SqlText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The generated keys of one execution of an SQL string, separated from the results that the application sees. */
final class ReturnedKeys {
    static final Column ROWID = new Column(GeneratedKeys.ROWID_LABEL, "INTEGER", null, true, true);

    /**
     * Returns the reason why {@code ?3} is not the generated value of column {@code ?2} of table {@code ?1}, or no row
     * if it is. Triggers and virtual tables choose their values after SQLite has evaluated {@code RETURNING}.
     */
    private static final String WHY_UNKNOWN = """
            SELECT CASE type WHEN 'view' THEN 'a view does not report what its trigger inserts; insert into the table'
              WHEN 'virtual' THEN 'a virtual table reports only its last rowid; use RETURN_GENERATED_KEYS'
              ELSE 'the primary key was inserted as NULL; declare it INTEGER PRIMARY KEY, or give it a DEFAULT' END
            FROM pragma_table_list(?1)
            WHERE type IN ('view', 'virtual')
              OR ?3 IS NULL AND EXISTS (SELECT 1 FROM pragma_table_info(?1) WHERE pk AND name = ?2 COLLATE NOCASE)""";

    private static final String LAST_ROWID =
            "SELECT last_insert_rowid() WHERE NOT EXISTS (SELECT 1 FROM pragma_table_list(?) WHERE wr)";

    /** A query of the driver on the statement's connection. */
    interface Lookup {
        /** Returns a list with the query's first row, or an empty list. */
        List<@Nullable Object[]> firstRow(String sql, @Nullable Object... parameters) throws SQLException;
    }

    private final GeneratedKeys selection;
    private final List<SqlText> texts;
    private final List<Result> results;

    /** The rows of the {@code RETURNING} clause that the driver added, or null, for each result. */
    private final @Nullable Rows[] returned;

    /**
     * Separates the keys from an execution's results.
     *
     * @param selection has no indexes; see {@link GeneratedKeys#named}
     * @param texts the statements as the application wrote them
     */
    ReturnedKeys(GeneratedKeys selection, List<SqlText> texts, List<Result> all) {
        this.selection = selection;
        this.texts = texts;
        this.results = new ArrayList<>(all);
        this.returned = new Rows[all.size()];
        List<Boolean> added =
                texts.stream().map(text -> selection.addsReturning(text, texts)).toList();
        for (int i = 0; i < returned.length; i++) {
            if (added.get(i % texts.size())) {
                Result result = all.get(i);
                returned[i] = result.rows();
                results.set(i, new Result(null, result.changes(), null));
            }
        }
    }

    /** Returns the execution's results without the rows that the driver requested. */
    List<Result> results() {
        return results;
    }

    /** Returns the rows that hold keys, and that {@link #take} has not returned. The caller discards their cursors. */
    List<Rows> untaken() {
        return Arrays.stream(returned).filter(Objects::nonNull).toList();
    }

    /**
     * Returns the keys. The caller then owns their cursors, so a second call omits keys that fill more than a page.
     *
     * @param isLatest whether no other insert has run on the connection since this execution
     * @throws SQLException if SQLite has not reported a selected column's value
     */
    List<Rows> take(Lookup database, boolean isLatest) throws SQLException {
        List<Rows> keys = selection.columns().isEmpty() ? rowids(database, isLatest) : columns(database);
        Arrays.setAll(returned, i -> isComplete(returned[i]) ? returned[i] : null);
        return keys;
    }

    private static boolean isComplete(@Nullable Rows rows) {
        return rows != null && rows.first().last();
    }

    private SqlText text(int result) {
        return texts.get(result % texts.size());
    }

    /** Returns each statement's rowid. If the application has not requested keys, only the last may be known. */
    private List<Rows> rowids(Lookup database, boolean isLatest) throws SQLException {
        List<Rows> keys = new ArrayList<>();
        @Nullable SqlText lastInsert = null;
        for (int i = 0; i < returned.length; i++) {
            Rows upserted = returned[i];
            Long rowid = results.get(i).insertedRowid();
            if (upserted != null) {
                Page first = upserted.first();
                if (first.rows().isEmpty() || first.rows().get(0)[0] != null) { // NULL if the table has no rowids
                    keys.add(new Rows(List.of(ROWID), first));
                }
            } else if (GeneratedKeys.isUpsert(text(i))) {
                throw unknown(
                        "rowid", "an upsert reports it only with RETURN_GENERATED_KEYS and without a RETURNING clause");
            } else if (rowid != null) {
                keys.add(rowids(List.<@Nullable Object[]>of(new Object[] {rowid})));
            }
            lastInsert = text(i).inserts() && results.get(i).changes() > 0 ? text(i) : lastInsert;
        }
        if (!keys.isEmpty() || lastInsert == null || selection.wanted()) {
            return keys;
        }
        if (!isLatest) {
            throw unknown("rowid", "another insert has followed on this connection; use RETURN_GENERATED_KEYS");
        }
        List<String> table = GeneratedKeys.table(lastInsert);
        return List.of(rowids(database.firstRow(LAST_ROWID, table.get(table.size() - 1))));
    }

    private static Rows rowids(List<@Nullable Object[]> rows) {
        return new Rows(List.of(ROWID), new Page(rows, Page.END));
    }

    private List<Rows> columns(Lookup database) throws SQLException {
        List<Rows> keys = new ArrayList<>();
        Set<List<?>> checked = new HashSet<>();
        for (int i = 0; i < returned.length; i++) {
            Rows own = results.get(i).rows();
            Rows rows = own != null && GeneratedKeys.hasKeys(text(i), texts) ? selected(own) : returned[i];
            if (rows == null) {
                continue;
            }
            for (@Nullable Object[] row : rows.first().rows()) {
                for (int column = 0; column < row.length; column++) {
                    Object key = row[column];
                    boolean placeholder = key == null || key.equals(-1L);
                    if (placeholder && checked.add(Arrays.asList(i % texts.size(), column, key))) {
                        requireGenerated(text(i), selection.columns().get(column), key, database);
                    }
                }
            }
            keys.add(rows);
        }
        return keys;
    }

    /** Copies the selected columns from the rows of the application's own {@code RETURNING} clause. */
    private Rows selected(Rows own) throws SQLException {
        List<Integer> positions = new ArrayList<>();
        for (String name : selection.columns()) {
            positions.add(IntStream.range(0, own.columns().size())
                    .filter(i -> own.columns().get(i).label().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> unknown(name, "its RETURNING clause lacks that column; add the column there")));
        }
        if (!own.first().last()) {
            throw unknown(
                    selection.columns().get(0),
                    "its RETURNING clause returns more than a page of rows; read them with getResultSet()");
        }
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (@Nullable Object[] row : own.first().rows()) {
            rows.add(positions.stream().map(i -> row[i]).toArray());
        }
        return new Rows(positions.stream().map(own.columns()::get).toList(), new Page(rows, Page.END), own.utcDates());
    }

    /** Checks that NULL or -1 is the column's value, and not SQLite's placeholder for a value that it does not know. */
    private static void requireGenerated(SqlText text, String column, @Nullable Object key, Lookup database)
            throws SQLException {
        List<String> table = GeneratedKeys.table(text);
        List<@Nullable Object[]> reason = database.firstRow(WHY_UNKNOWN, table.get(table.size() - 1), column, key);
        if (!reason.isEmpty()) {
            throw unknown(column, String.valueOf(reason.get(0)[0]));
        }
    }

    private static SQLException unknown(String column, String reason) {
        return SqlExceptions.unsupported(
                "the statement was executed, but its generated key \"" + column + "\" is unknown: " + reason);
    }
}
