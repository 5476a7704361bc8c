package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.SqlExceptions;
import java.sql.SQLException;

/** The shared implementation of JDBC's {@code unwrap()}. */
public final class Wrapped {
    private Wrapped() {}

    public static <T> T unwrap(Object object, Class<T> type) throws SQLException {
        if (!type.isInstance(object)) {
            throw SqlExceptions.unsupported("cannot unwrap " + object.getClass().getName() + " to " + type.getName());
        }
        return type.cast(object);
    }
}
