package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.throwable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;

/** Runs SQL in tests. */
final class Statements {
    private Statements() {}

    static void run(Connection connection, String... statements) throws SQLException {
        for (String sql : statements) {
            var unused = rows(connection, sql);
        }
    }

    static SQLException failure(Connection connection, String sql) {
        return assertThatThrownBy(() -> run(connection, sql), "%s", sql)
                .asInstanceOf(throwable(SQLException.class))
                .actual();
    }

    /** Runs SQL and returns its rows, each with its values separated by {@code |}. */
    static List<String> rows(Connection connection, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (ResultSet result = statement.getResultSet()) {
                    while (result.next()) {
                        StringJoiner row = new StringJoiner("|");
                        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                            Object value = result.getObject(i);
                            row.add(
                                    value instanceof byte[] blob
                                            ? HexFormat.of().formatHex(blob)
                                            : String.valueOf(value));
                        }
                        rows.add(row.toString());
                    }
                }
            }
        } catch (SQLException e) {
            throw new SQLException(e.getMessage() + " in: " + sql, e.getSQLState(), e.getErrorCode(), e);
        }
        return rows;
    }
}
