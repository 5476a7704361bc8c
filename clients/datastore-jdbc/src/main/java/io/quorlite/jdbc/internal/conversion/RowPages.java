package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.conversion.TableLayout.KeyPart;
import io.quorlite.jdbc.session.Condition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a table in the order of its key. Each page is one index seek, and is small enough for the limits of a
 * statement's result and of a transaction's idle time.
 */
final class RowPages {
    private static final int CELLS_PER_PAGE = 20_000;

    /** The length above which a value is cut. No date is that long. */
    private static final int VALUE_LENGTH_MAX = 100;

    /** A consumer of rows, each of which has the key's values and then the columns' values. */
    interface PageConsumer {
        void accept(List<@Nullable Object[]> rows) throws SQLException;
    }

    private RowPages() {}

    /** Passes every row to the consumer once. The consumer may update the table, but not its key. */
    static void scan(Queries sql, String table, List<KeyPart> key, List<String> columns, PageConsumer consumer)
            throws SQLException {
        String from = " FROM " + Queries.identifier(table);
        String cut = "iif(typeof(%1$s) IN ('text', 'blob') AND length(%1$s) > %2$s, substr(%1$s, 1, %2$s), %1$s)";
        String select = Stream.concat(
                        key.stream().map(part -> "+" + Queries.identifier(part.name())),
                        columns.stream().map(name -> cut.formatted(Queries.identifier(name), VALUE_LENGTH_MAX)))
                .collect(Collectors.joining(", ", "SELECT ", from));
        int limit = CELLS_PER_PAGE / (key.size() + columns.size());
        long remaining = sql.count("SELECT count(*)" + from);
        List<@Nullable Object[]> page = sql.rows(select + order(key, 0, limit));
        while (!page.isEmpty() && remaining >= 0) {
            if (Thread.currentThread().isInterrupted()) {
                throw interrupted();
            }
            consumer.accept(page);
            remaining -= page.size();
            @Nullable Object[] last = page.get(page.size() - 1);
            page = List.of();
            // A key's columns may have different directions, so one comparison of row values cannot find the next row.
            for (int equal = key.size() - 1; equal >= 0 && page.isEmpty(); equal--) {
                page = sql.rows(select + after(key, equal) + order(key, equal, limit), Arrays.copyOf(last, equal + 1));
            }
        }
        if (remaining != 0) {
            throw new SQLException("cannot read each row of the table " + table
                    + " once; correct the values of its primary key that are not valid UTF-8");
        }
    }

    static SQLException interrupted() {
        return new SQLException("the thread was interrupted", Condition.CANCELLED.sqlState());
    }

    private static String after(List<KeyPart> key, int equal) {
        List<String> terms = new ArrayList<>();
        key.subList(0, equal).forEach(part -> terms.add(part.collated() + " = ?"));
        terms.add(key.get(equal).collated() + (key.get(equal).descending() ? " < ?" : " > ?"));
        return " WHERE " + String.join(" AND ", terms);
    }

    private static String order(List<KeyPart> key, int from, int limit) {
        return key.stream()
                .skip(from)
                .map(part -> part.collated() + (part.descending() ? " DESC" : ""))
                .collect(Collectors.joining(", ", " ORDER BY ", " LIMIT " + limit));
    }
}
