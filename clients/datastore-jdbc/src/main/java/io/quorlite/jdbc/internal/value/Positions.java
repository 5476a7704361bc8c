package io.quorlite.jdbc.internal.value;

import java.sql.SQLDataException;
import java.sql.SQLException;

/** Converts the 1-based positions of JDBC's {@code Blob} and {@code Clob} to 0-based offsets. */
final class Positions {
    private Positions() {}

    static int from(long position, int length) throws SQLException {
        if (position < 1 || position > length + 1L) {
            throw new SQLDataException(
                    "position " + position + " is out of range: the value's length is " + length
                            + ", and positions start at 1",
                    "22003");
        }
        return (int) position - 1;
    }

    /** Returns a requested length, reduced to the number of available bytes or characters. */
    static int length(long requested, int available) throws SQLException {
        if (requested < 0) {
            throw new SQLDataException("the length must not be negative: " + requested, "22003");
        }
        return (int) Math.min(requested, available);
    }
}
