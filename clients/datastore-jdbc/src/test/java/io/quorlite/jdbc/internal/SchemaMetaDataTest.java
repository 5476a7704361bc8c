package io.quorlite.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.PlainSessionSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the metadata matches sqlite-jdbc's, except for the columns that are excluded here. */
class SchemaMetaDataTest {
    private static final String[] SCHEMA = {
        "CREATE TABLE parent(id INTEGER PRIMARY KEY AUTOINCREMENT, a VARCHAR(20) NOT NULL DEFAULT 'x', b DECIMAL(10,"
                + " 2), e INT UNIQUE, f TEXT, CONSTRAINT both UNIQUE (a, f))",
        "CREATE TABLE child(x INT REFERENCES parent(id) ON DELETE CASCADE, y INT, z INT, CONSTRAINT \"the key\""
                + " PRIMARY KEY (x, y), CONSTRAINT other FOREIGN KEY (z) REFERENCES parent(e) ON UPDATE SET NULL)",
        "CREATE INDEX some ON parent(b DESC, f)",
        "CREATE VIEW v AS SELECT a, 1 AS n FROM parent"
    };

    private interface Query {
        ResultSet of(DatabaseMetaData data) throws SQLException;
    }

    private static List<String> rows(Connection connection, Query query, Set<String> without) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (ResultSet found = query.of(connection.getMetaData())) {
            ResultSetMetaData columns = found.getMetaData();
            while (found.next()) {
                StringBuilder row = new StringBuilder();
                for (int i = 1; i <= columns.getColumnCount(); i++) {
                    if (!without.contains(columns.getColumnName(i))) {
                        row.append(columns.getColumnName(i))
                                .append('=')
                                .append(found.getString(i))
                                .append(' ');
                    }
                }
                rows.add(row.toString());
            }
        }
        Collections.sort(rows);
        return rows;
    }

    @Test
    void schemaMetadataMatchesSqliteJdbc(@TempDir Path temp) throws SQLException {
        PlainSessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        try (Connection ours = new QuorliteDataSource(database).getConnection();
                Statement statement = ours.createStatement();
                Connection plain = DriverManager.getConnection("jdbc:sqlite:" + database.file())) {
            for (String sql : SCHEMA) {
                statement.execute(sql);
            }
            String[] types = {"TABLE", "VIEW"};
            same(ours, plain, data -> data.getTables(null, null, "%", types), Set.of());
            same(ours, plain, data -> data.getTables(null, null, "PAR%", types), Set.of());
            // This driver reports more precise types and sizes, and never an empty type name.
            Set<String> kinds = Set.of(
                    "DATA_TYPE",
                    "TYPE_NAME",
                    "COLUMN_SIZE",
                    "BUFFER_LENGTH",
                    "DECIMAL_DIGITS",
                    "SQL_DATA_TYPE",
                    "SQL_DATETIME_SUB");
            same(ours, plain, data -> data.getColumns(null, null, "parent", null), kinds);
            same(ours, plain, data -> data.getColumns(null, null, "v", "%"), kinds);
            same(ours, plain, data -> data.getPrimaryKeys(null, null, "child"), Set.of());
            same(ours, plain, data -> data.getPrimaryKeys(null, null, "parent"), Set.of());
            same(ours, plain, data -> data.getIndexInfo(null, null, "parent", false, true), Set.of("ASC_OR_DESC"));
            Set<String> unknown = Set.of("DEFERRABILITY", "FK_NAME");
            same(ours, plain, data -> data.getImportedKeys(null, null, "child"), unknown);
            same(ours, plain, data -> data.getExportedKeys(null, null, "parent"), unknown);
            assertThat(rows(ours, data -> data.getCrossReference(null, null, "parent", null, null, "child"), Set.of()))
                    .hasSize(2)
                    .anyMatch(row -> row.contains("FK_NAME=other"));
            statement.execute("CREATE TABLE short(p REFERENCES parent)");
            assertThat(rows(ours, data -> data.getImportedKeys(null, null, "short"), Set.of()))
                    .singleElement()
                    .asString()
                    .contains("PKCOLUMN_NAME=id");
            assertThat(ours.getMetaData().getDatabaseProductName()).isEqualTo("SQLite");
            assertThat(ours.getMetaData().getDatabaseMajorVersion()).isEqualTo(3);
        }
    }

    private static void same(Connection ours, Connection plain, Query query, Set<String> without) throws SQLException {
        assertThat(rows(ours, query, without)).isNotEmpty().isEqualTo(rows(plain, query, without));
    }
}
