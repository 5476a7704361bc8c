package io.quorlite.agent.sql.shell;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queries a database's tables, views and columns. */
final class Catalog {
    private static final String ALL = "(SELECT type, name, tbl_name, sql FROM sqlite_schema"
            + " UNION ALL SELECT type, name, tbl_name, sql FROM sqlite_temp_schema)";

    private final Supplier<Connection> connection;

    Catalog(Connection connection) {
        this(() -> connection);
    }

    Catalog(Supplier<Connection> connection) {
        this.connection = connection;
    }

    /** Returns the names of the tables and views in alphabetical order. */
    List<String> tables() throws SQLException {
        return texts("SELECT name FROM " + ALL
                + " WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY lower(name)");
    }

    /**
     * Returns the CREATE statements of a table and its indexes and triggers, or of the whole database if {@code table}
     * is empty.
     */
    List<String> schema(String table) throws SQLException {
        return texts(
                "SELECT sql FROM " + ALL + " WHERE sql IS NOT NULL AND (?1 = '' OR lower(tbl_name) = lower(?1))",
                table);
    }

    List<String> columns(String table) throws SQLException {
        try (Statement statement = connection.get().createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + Names.quoted(table) + " LIMIT 0")) {
            return names(none.getMetaData());
        }
    }

    /**
     * Returns the columns of a table or view, or an empty list if it does not exist.
     *
     * @param schema null to look the table up as SQL does
     * @param generated whether to include generated columns
     */
    List<String> columns(@Nullable String schema, String table, boolean generated) throws SQLException {
        return texts(
                "SELECT name FROM pragma_table_xinfo(?, ?) WHERE hidden " + (generated ? "<> 1" : "= 0"),
                table,
                schema);
    }

    /** Returns the declared types of the columns that {@link #columns} returns without the generated ones. */
    List<String> types(@Nullable String schema, String table) throws SQLException {
        return texts("SELECT type FROM pragma_table_xinfo(?, ?) WHERE hidden = 0", table, schema);
    }

    /** A foreign key: the child's columns {@code from} refer to the columns {@code to} of the table {@code parent}. */
    record ForeignKey(String parent, List<String> from, List<String> to) {}

    List<ForeignKey> foreignKeys(@Nullable String schema, String table) throws SQLException {
        List<ForeignKey> keys = new ArrayList<>();
        for (String id : texts("SELECT DISTINCT id FROM pragma_foreign_key_list(?, ?)", table, schema)) {
            String rows = " FROM pragma_foreign_key_list(?1, ?2) k WHERE id = " + id + " ORDER BY seq";
            String primaryKey = "(SELECT name FROM pragma_table_info(k.\"table\", ?2) WHERE pk = k.seq + 1)";
            keys.add(new ForeignKey(
                    texts("SELECT \"table\"" + rows, table, schema).get(0),
                    texts("SELECT \"from\"" + rows, table, schema),
                    texts("SELECT coalesce(\"to\", " + primaryKey + ", 'rowid')" + rows, table, schema)));
        }
        return keys;
    }

    /** Returns the database's {@code quorlite_date_class}; null for plain SQLite and for a node of release 0.6. */
    @Nullable String dateClass() throws SQLException {
        try (Statement statement = connection.get().createStatement()) {
            if (!statement.execute("PRAGMA quorlite_date_class")) {
                return null;
            }
            try (ResultSet setting = statement.getResultSet()) {
                return setting.next() ? setting.getString(1) : null;
            }
        } catch (SQLFeatureNotSupportedException unknownPragma) {
            return null;
        }
    }

    static List<String> names(ResultSetMetaData columns) throws SQLException {
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            names.add(columns.getColumnLabel(i));
        }
        return names;
    }

    /** Runs a query, and returns the values of its first column for display, with U+FFFD for invalid UTF-8. */
    List<String> texts(String sql, @Nullable String... parameters) throws SQLException {
        try (PreparedStatement statement = connection.get().prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<String> texts = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    texts.add(
                            rows.getObject(1) instanceof byte[] bytes
                                    ? new String(bytes, StandardCharsets.UTF_8)
                                    : rows.getString(1));
                }
            }
            return texts;
        }
    }
}
