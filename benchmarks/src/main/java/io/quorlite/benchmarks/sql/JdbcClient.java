package io.quorlite.benchmarks.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** A JDBC benchmark client that caches prepared statements, as connection pools and frameworks do. */
final class JdbcClient implements BenchmarkConnection {
    private final Connection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    JdbcClient(Connection connection) {
        this.connection = connection;
    }

    @Override
    public long pauseMillisMax() {
        return 1;
    }

    /** Turns auto-commit off, so that the next statement begins the transaction. */
    @Override
    public void begin() throws SQLException {
        if (connection.getAutoCommit()) {
            connection.setAutoCommit(false);
        }
    }

    @Override
    public void commit() throws SQLException {
        connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
    }

    @Override
    public void update(String sql, Object... parameters) throws SQLException {
        prepared(sql, parameters).executeUpdate();
    }

    @Override
    public long value(String sql, Object... parameters) throws SQLException {
        try (ResultSet found = prepared(sql, parameters).executeQuery()) {
            if (!found.next()) {
                throw new SQLException("the query returned no rows: " + sql);
            }
            return found.getLong(1);
        }
    }

    @Override
    public long rows(String sql, Object... parameters) throws SQLException {
        long count = 0;
        try (ResultSet found = prepared(sql, parameters).executeQuery()) {
            while (found.next()) {
                found.getLong(1);
                found.getString(2);
                count++;
            }
        }
        return count;
    }

    private PreparedStatement prepared(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i] instanceof Long number) {
                statement.setLong(i + 1, number);
            } else {
                statement.setString(i + 1, (String) parameters[i]);
            }
        }
        return statement;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
