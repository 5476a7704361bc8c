package io.quorlite.internal.sql.function;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A connection to an empty in-memory SQLite database, on which the original built-in functions can be called. The other
 * connections have deterministic replacements for them; see {@link SqlFunctions}. Not thread-safe.
 */
final class PlainSqlite implements AutoCloseable {
    private final Connection connection;
    /**
     * Prepared statements by SQL string. The map is bounded: there is one for each function and argument count, which
     * SQLite limits.
     */
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    PlainSqlite() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    /** Returns the result of the built-in {@code function} for these arguments. */
    @Nullable Object call(String function, @Nullable Object... arguments) throws SQLException {
        String marks = "?,".repeat(arguments.length);
        return queryValue(
                "SELECT " + function + "(" + marks.substring(0, Math.max(0, marks.length() - 1)) + ")", arguments);
    }

    /** Runs a query and returns its single value. */
    @Nullable Object queryValue(String query, @Nullable Object... parameters) throws SQLException {
        PreparedStatement statement = statements.get(query);
        if (statement == null) {
            statement = connection.prepareStatement(query);
            statements.put(query, statement);
        }
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        try (ResultSet row = statement.executeQuery()) {
            Object value = row.getObject(1);
            return value instanceof Integer number ? Long.valueOf(number) : value;
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
