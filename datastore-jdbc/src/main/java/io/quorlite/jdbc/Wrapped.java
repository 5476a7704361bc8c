package io.quorlite.jdbc;

import java.sql.SQLException;

/** The shared implementation of JDBC's {@code unwrap()}. */
final class Wrapped {
    private Wrapped() {}

    static <T> T unwrap(Object object, Class<T> type) throws SQLException {
        if (!type.isInstance(object)) {
            throw SqlExceptions.unsupported("cannot unwrap " + object.getClass().getName() + " to " + type.getName());
        }
        return type.cast(object);
    }
}
