package io.quorlite.jdbc.internal.conversion;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL calls of a conversion, on one connection. */
record Queries(Connection connection) {
    List<@Nullable Object[]> rows(String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            bind(query, parameters);
            List<@Nullable Object[]> rows = new ArrayList<>();
            try (ResultSet result = query.executeQuery()) {
                int width = result.getMetaData().getColumnCount();
                while (result.next()) {
                    @Nullable Object[] row = new Object[width];
                    for (int i = 0; i < width; i++) {
                        row[i] = result.getObject(i + 1, Object.class);
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }

    /** Returns a query's rows as text, in which null is the empty string. */
    List<List<String>> texts(String sql, @Nullable Object... parameters) throws SQLException {
        List<List<String>> texts = new ArrayList<>();
        for (@Nullable Object[] row : rows(sql, parameters)) {
            List<String> cells = new ArrayList<>();
            for (Object cell : row) {
                cells.add(cell == null ? "" : cell.toString());
            }
            texts.add(cells);
        }
        return texts;
    }

    List<String> column(String sql, @Nullable Object... parameters) throws SQLException {
        return texts(sql, parameters).stream().map(row -> row.get(0)).toList();
    }

    long count(String sql, @Nullable Object... parameters) throws SQLException {
        return Long.parseLong(column(sql, parameters).get(0));
    }

    void execute(String sql) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Runs a statement once for each row of parameters, and returns the number of changed rows. */
    long batch(String sql, List<@Nullable Object[]> rows) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (@Nullable Object[] row : rows) {
                bind(statement, row);
                statement.addBatch();
            }
            long changed = 0;
            for (int count : statement.executeBatch()) {
                changed += count;
            }
            return changed;
        }
    }

    private static void bind(PreparedStatement statement, @Nullable Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    static String identifiers(List<String> names) {
        return names.stream().map(Queries::identifier).collect(Collectors.joining(", "));
    }

    /** Returns a value as SQL writes it, for a message. */
    static String literal(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return "x'" + HexFormat.of().formatHex(bytes) + "'";
        }
        return value instanceof String text ? "'" + text.replace("'", "''") + "'" : String.valueOf(value);
    }
}
