package io.quorlite.agent.sql.databases;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads, compares and measures table rows. A row is an array of Long, Double, String, byte[] or null values, so that
 * rows from different JDBC drivers are comparable.
 */
final class Rows {
    private static final int VALUE_BYTES = 9;

    private Rows() {}

    /** Reads the current row of a result set. */
    static @Nullable Object[] read(ResultSet rows) throws SQLException {
        @Nullable Object[] row = new Object[rows.getMetaData().getColumnCount()];
        for (int i = 0; i < row.length; i++) {
            Object value = rows.getObject(i + 1);
            row[i] = value instanceof Integer number ? Long.valueOf(number) : value;
        }
        return row;
    }

    static @Nullable Object[] prepend(long number, @Nullable Object[] row) {
        @Nullable Object[] longer = new Object[row.length + 1];
        longer[0] = number;
        System.arraycopy(row, 0, longer, 1, row.length);
        return longer;
    }

    /** Estimates the number of bytes that the row adds to an INSERT request. */
    static long bytes(@Nullable Object[] row) {
        long bytes = 0;
        for (Object value : row) {
            bytes += VALUE_BYTES;
            if (value instanceof byte[] blob) {
                bytes += blob.length;
            } else if (value instanceof String text) {
                bytes += 3L * text.length() / 2; // estimate: most characters are ASCII
            }
        }
        return bytes;
    }

    static boolean areEqual(@Nullable Object[] one, @Nullable Object[] other) {
        return Arrays.deepEquals(one, other);
    }
}
