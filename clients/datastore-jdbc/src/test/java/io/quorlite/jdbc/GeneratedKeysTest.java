package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.jdbc.session.PlainSessionSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GeneratedKeysTest {
    private static final String INSERT = "INSERT INTO t(v) VALUES (1)";

    private Connection connection;
    private Statement statement;

    @BeforeEach
    void open(@TempDir Path temp) throws SQLException {
        connection = new QuorliteDataSource(new PlainSessionSource(temp.resolve("test.db"))).getConnection();
        statement = connection.createStatement();
        statement.execute("""
                CREATE TABLE t(code DEFAULT 'c', id INTEGER PRIMARY KEY, v UNIQUE, note);
                INSERT INTO t(id, v) VALUES (6, 0);
                CREATE TABLE big(id BIGINT PRIMARY KEY, v);
                CREATE TABLE pair(k PRIMARY KEY, v) WITHOUT ROWID;
                CREATE VIRTUAL TABLE words USING fts5(v);
                CREATE VIEW shown AS SELECT id, v FROM t;
                CREATE TRIGGER shown_insert INSTEAD OF INSERT ON shown BEGIN INSERT INTO t(v) VALUES (new.v); END""");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"id", "ID", "\"id\"", "`id`", "[id]", "rowid"})
    void returnsKeyByPlainOrQuotedName(String name) throws SQLException {
        assertThat(keys(INSERT, name)).containsExactly("7");
        assertThat(rows(statement.getGeneratedKeys())).containsExactly("7");
    }

    @Test
    void unknownNameOrIndexFailsBeforeInserting() throws SQLException {
        assertThatThrownBy(() -> keys(INSERT, "item_id")).hasMessageContaining("no such column: item_id");
        assertThatThrownBy(() -> statement.executeUpdate(INSERT, new int[] {5}))
                .hasMessageContaining("index 5 is out of range: it must be between 1 and 4");
        assertThat(rows(statement.executeQuery("SELECT count(*) FROM t"))).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                INSERT,
                "WITH n(i) AS (SELECT replace(1, 2, 3)) REPLACE INTO main . \"t\" (v) SELECT i FROM n",
                "insert or ignore into [t](v) values (1); SELECT 1"
            })
    void indexSelectsColumnOfTable(String sql) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(sql, new int[] {2, 1})) {
            insert.execute();
            assertThat(rows(insert.getGeneratedKeys())).containsExactly("7|c");
        }
        statement.executeUpdate("UPDATE OR FAIL t SET note = 'n' WHERE id = 6", new int[] {4});
        assertThat(rows(statement.getGeneratedKeys())).containsExactly("n");
    }

    @Test
    void returnsNamedKeysOfEveryInsertOfSqlString() throws SQLException {
        assertThat(keys(INSERT + "; DELETE FROM big; INSERT INTO t(code) VALUES ('d')", "code", "id"))
                .containsExactly("c|7", "d|8");
    }

    @Test
    void tableWithoutRowidsHasNoRowidKey() throws SQLException {
        statement.executeUpdate("INSERT INTO pair VALUES (1, 2)", Statement.RETURN_GENERATED_KEYS);
        assertThat(rows(statement.getGeneratedKeys())).isEmpty();
        statement.executeUpdate("INSERT INTO pair VALUES (2, 2)");
        assertThat(rows(statement.getGeneratedKeys())).isEmpty();
    }

    @Test
    void readsDateKeyInTheFormOfTheDatabase() throws SQLException {
        statement.execute("INSERT INTO t(note) VALUES (1580702706) RETURNING note", new String[] {"note"});
        ResultSet key = statement.getGeneratedKeys();
        assertThat(key.next()).isTrue();

        assertThatThrownBy(() -> key.getTimestamp(1)).hasMessageContaining("stores dates as text");
    }

    @Test
    void takesNamedKeysFromOwnReturningClause() throws SQLException {
        assertThat(keys(INSERT + " RETURNING id, code", "CODE")).containsExactly("c");
        assertThat(rows(statement.getResultSet())).containsExactly("7|c");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "INSERT INTO words VALUES (1)        | rowid | a virtual table",
                "INSERT INTO shown(v) VALUES (1)     | id    | a view",
                "INSERT INTO big(v) VALUES (1)       | ID    | the primary key was inserted as NULL",
                "INSERT INTO t(v) SELECT 1 RETURNING v | code | its RETURNING clause lacks that column"
            })
    void failsIfSqliteDoesNotReportTheKey(String sql, String name, String reason) {
        assertThatThrownBy(() -> keys(sql, name))
                .hasMessageContaining("was executed, but its generated key \"" + name + "\" is unknown: " + reason);
    }

    @Test
    void returnsNullAndMinusOneIfTheyAreStored() throws SQLException {
        assertThat(keys("INSERT INTO t(id) VALUES (-1)", "id", "note")).containsExactly("-1|null");
    }

    @Test
    void upsertReturnsRowidOfUpdatedRow() throws SQLException {
        statement.executeUpdate(INSERT);
        String upsert = " ON CONFLICT DO UPDATE SET v = excluded.v";

        assertThat(statement.executeUpdate("INSERT INTO t(v) VALUES (0)" + upsert, Statement.RETURN_GENERATED_KEYS))
                .isEqualTo(1);
        assertThat(rows(statement.getGeneratedKeys())).containsExactly("6");
        statement.executeUpdate("INSERT INTO pair VALUES (1, 1)" + upsert, Statement.RETURN_GENERATED_KEYS);
        assertThat(rows(statement.getGeneratedKeys())).isEmpty();
        statement.execute("INSERT INTO t(v) VALUES (0)" + upsert + " RETURNING v", Statement.RETURN_GENERATED_KEYS);
        assertThatThrownBy(statement::getGeneratedKeys).hasMessageContaining("an upsert reports it only");
        statement.execute("INSERT INTO t(v) VALUES (0)" + upsert);
        assertThatThrownBy(statement::getGeneratedKeys).hasMessageContaining("an upsert reports it only");
    }

    private List<String> keys(String sql, String... names) throws SQLException {
        statement.execute(sql, names);
        return rows(statement.getGeneratedKeys());
    }

    private static List<String> rows(ResultSet result) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (result.next()) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.add(result.getString(i));
            }
            rows.add(row.toString());
        }
        return rows;
    }
}
