package io.quorlite.jdbc.session;

import io.quorlite.jdbc.session.internal.SqlText;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The results of a {@link Request}'s statements, in execution order. Empty if the SQL string contains no statement. */
public record Results(List<Result> all) {
    /**
     * Returns whether an {@code INSERT} or {@code REPLACE} changed any row.
     *
     * @param sql the SQL string that produced these results
     */
    public boolean haveInserted(String sql) {
        List<SqlText> texts = SqlText.split(sql);
        return IntStream.range(0, all.size())
                .anyMatch(i ->
                        all.get(i).changes() > 0 && texts.get(i % texts.size()).inserts());
    }

    /**
     * The result of one statement.
     *
     * @param rows the result set, or null if the statement has none; an {@code INSERT} with {@code RETURNING} has both
     *     rows and a count
     * @param changes the number of rows that an {@code INSERT}, {@code UPDATE} or {@code DELETE} changed directly, as
     *     counted by SQLite's {@code changes()}; otherwise 0
     * @param insertedRowid {@code last_insert_rowid()} after an {@code INSERT} or {@code REPLACE} that changed rows of
     *     a table with rowids; otherwise null. May also be null if {@link Request#rowids} is false
     */
    public record Result(
            @Nullable Rows rows, long changes, @Nullable Long insertedRowid) {}

    /**
     * A result set's columns and its first page of rows.
     *
     * @param utcDates whether the database stores dates in the default form
     */
    public record Rows(List<Column> columns, Page first, boolean utcDates) {
        /** Creates a result set that has no dates. */
        public Rows(List<Column> columns, Page first) {
            this(columns, first, false);
        }

        /** Returns this result set with another first page. */
        public Rows with(Page page) {
            return new Rows(columns, page, utcDates);
        }
    }
}
