package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.FailingDatabase;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RealTime
@SafetyVerdict
class StatementsTest {
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    private Connection connection;
    private Statement statement;

    @BeforeEach
    void open(@TempDir Path temp) throws SQLException {
        connection = new QuorliteDataSource(new PlainSessionSource(temp.resolve("test.db"))).getConnection();
        statement = connection.createStatement();
        statement.execute("CREATE TABLE t(a INTEGER PRIMARY KEY, b TEXT NOT NULL DEFAULT 'x' CHECK (b <> ''), c UNIQUE,"
                + " d INTEGER REFERENCES t(a))");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private static List<Object> column(ResultSet rows) throws SQLException {
        List<Object> values = new ArrayList<>();
        while (rows.next()) {
            values.add(rows.getObject(1));
        }
        return values;
    }

    @Test
    void executesAllStatementsOfSqlString() throws SQLException {
        boolean rows = statement.execute("INSERT INTO t(a) VALUES (1), (2); SELECT a FROM t ORDER BY a; -- the end\n"
                + "UPDATE t SET b = 'y' WHERE a = 1");
        assertThat(rows).isFalse();
        assertThat(statement.getUpdateCount()).isEqualTo(2);
        assertThat(statement.getMoreResults()).isTrue();
        assertThat(statement.getUpdateCount()).isEqualTo(-1);
        assertThat(column(statement.getResultSet())).containsExactly(1, 2);
        assertThat(statement.getMoreResults()).isFalse();
        assertThat(statement.getUpdateCount()).isOne();
        assertThat(statement.getMoreResults()).isFalse();
        assertThat(statement.getUpdateCount()).isEqualTo(-1);
    }

    @Test
    void fetchesRowsInPages() throws SQLException {
        statement.setFetchSize(7);
        String numbers =
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100) SELECT i FROM n";
        ResultSet rows = statement.executeQuery(numbers);
        assertThat(rows.isBeforeFirst()).isTrue();
        for (int i = 1; i <= 100; i++) {
            assertThat(rows.next()).isTrue();
            assertThat(rows.getRow()).isEqualTo(i);
            assertThat(rows.isLast()).isEqualTo(i == 100);
            assertThat(rows.getInt(1)).isEqualTo(i);
        }
        assertThat(rows.next()).isFalse();
        assertThat(rows.isAfterLast()).isTrue();
        assertThatThrownBy(() -> rows.getInt(1)).hasMessageContaining("not positioned on a row");

        statement.setMaxRows(10);
        assertThat(column(statement.executeQuery(numbers))).hasSize(10);
    }

    @Test
    void reportsMissingParameters() throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t(a, b) VALUES (?, ?)")) {
            assertThat(insert.getParameterMetaData().getParameterCount()).isEqualTo(2);
            insert.setInt(2, 1);
            assertThatThrownBy(insert::execute).hasMessageContaining("parameter 1 is not set");
            insert.clearParameters();
            insert.setInt(1, 1);
            assertThat(catchThrowableOfType(SQLException.class, insert::execute).getSQLState())
                    .isEqualTo("07001");
            assertThatThrownBy(() -> insert.setInt(0, 1)).hasMessageContaining("must be between 1 and");
            insert.setString(2, "b");
            assertThat(insert.executeUpdate()).isOne();
        }
    }

    @Test
    void mapsConstraintViolationsToSqlStates() {
        String[][] broken = {
            {"INSERT INTO t(a) VALUES (1); INSERT INTO t(a) VALUES (1)", "23505"},
            {"INSERT INTO t(c) VALUES (1), (1)", "23505"},
            {"INSERT INTO t(b) VALUES (NULL)", "23502"},
            {"INSERT INTO t(b) VALUES ('')", "23514"},
            {"INSERT INTO t(d) VALUES (99)", "23503"},
        };
        for (String[] each : broken) {
            SQLException failure = catchThrowableOfType(
                    SQLIntegrityConstraintViolationException.class, () -> statement.execute(each[0]));
            assertThat(failure.getSQLState()).as(each[0]).isEqualTo(each[1]);
            assertThat(failure.getErrorCode()).isEqualTo(19);
        }
        assertThat(catchThrowableOfType(SQLException.class, () -> statement.execute("SELEC 1"))
                        .getSQLState())
                .isEqualTo("42000");
    }

    @Test
    void returnsGeneratedKeysForEveryRow() throws SQLException {
        statement.executeUpdate("INSERT INTO t(c) VALUES (1)", Statement.RETURN_GENERATED_KEYS);
        assertThat(column(statement.getGeneratedKeys())).containsExactly(1);
        assertThat(statement.executeUpdate("INSERT INTO t(c) VALUES (2), (3);", new String[] {"b", "a"}))
                .isEqualTo(2);
        ResultSet keys = statement.getGeneratedKeys();
        assertThat(keys.next()).isTrue();
        assertThat(keys.getString("b")).isEqualTo("x");
        assertThat(keys.getInt("a")).isEqualTo(2);
        assertThat(keys.next()).isTrue();
        statement.executeUpdate("UPDATE t SET b = 'z'");
        assertThat(column(statement.getGeneratedKeys())).isEmpty();

        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO t(c) VALUES (?)", new String[] {"a"})) {
            for (int i = 10; i < 13; i++) {
                insert.setInt(1, i);
                insert.addBatch();
            }
            assertThat(insert.executeBatch()).containsExactly(1, 1, 1);
            assertThat(column(insert.getGeneratedKeys())).containsExactly(4, 5, 6);
        }
    }

    /** sqlite-jdbc returns generated keys even if they were not requested. */
    @Test
    void returnsLastKeyInTransactionWithoutPriorRequest() throws SQLException {
        connection.setAutoCommit(false);
        assertThat(statement.executeUpdate("INSERT INTO t(c) VALUES (1), (2)")).isEqualTo(2);
        assertThat(column(statement.getGeneratedKeys())).containsExactly(2);
        statement.executeUpdate("INSERT INTO t(c) VALUES (3)", Statement.RETURN_GENERATED_KEYS);
        assertThat(column(statement.getGeneratedKeys())).containsExactly(3);
        statement.executeUpdate("UPDATE t SET b = 'z'");
        assertThat(column(statement.getGeneratedKeys())).isEmpty();
        connection.rollback();
    }

    @Test
    void batchIsAtomic() throws SQLException {
        statement.addBatch("INSERT INTO t(a) VALUES (1); INSERT INTO t(a) VALUES (2) -- two");
        statement.addBatch("UPDATE t SET b = 'y'");
        statement.addBatch("CREATE TABLE u(a)");
        assertThat(statement.executeBatch()).containsExactly(2, 2, 0);
        assertThat(statement.executeBatch()).isEmpty();

        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO u VALUES (?)");
                PreparedStatement unique = connection.prepareStatement("INSERT INTO t(a) VALUES (?)")) {
            for (int i : new int[] {3, 4, 1}) {
                unique.setInt(1, i);
                unique.addBatch();
            }
            BatchUpdateException failure = catchThrowableOfType(BatchUpdateException.class, unique::executeBatch);
            assertThat(failure.getSQLState()).isEqualTo("23505");
            assertThat(failure.getUpdateCounts())
                    .containsOnly(Statement.EXECUTE_FAILED)
                    .hasSize(3);
            assertThat(column(statement.executeQuery("SELECT a FROM t"))).containsExactly(1, 2);
            insert.setBytes(1, new byte[] {1});
            insert.addBatch();
            assertThat(insert.executeBatch()).containsExactly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN; #; COMMIT", "#; PRAGMA foreign_keys = ON", "#; BEGIN; ROLLBACK"})
    void batchThatCommitsInPartsReportsNoStatementAsFailed(String firstPart) throws SQLException {
        for (String entry : (firstPart + "; #").split(";", -1)) {
            statement.addBatch(entry.replace("#", "INSERT INTO t(a) VALUES (1)"));
        }

        assertThatThrownBy(statement::executeBatch)
                .isInstanceOf(SQLIntegrityConstraintViolationException.class)
                .hasMessageContaining("UNIQUE constraint failed: t.a; earlier statements of the batch may have taken");
        assertThat(column(statement.executeQuery("SELECT a FROM t"))).containsExactly(1);
    }

    @Test
    void unfinishedBatchEntryDoesNotSwallowTheNext() throws SQLException {
        statement.addBatch("INSERT INTO t(a) VALUES (1) /* open comment");
        statement.addBatch("INSERT INTO t(a) VALUES (2)");
        assertThat(statement.executeBatch()).containsExactly(1, 1);

        statement.addBatch("INSERT INTO t(b) VALUES ('open");
        statement.addBatch("quote')");
        assertThat(catchThrowableOfType(BatchUpdateException.class, statement::executeBatch)
                        .getUpdateCounts())
                .containsExactly(Statement.EXECUTE_FAILED, Statement.EXECUTE_FAILED);
        assertThat(column(statement.executeQuery("SELECT a FROM t"))).containsExactly(1, 2);
    }

    @Test
    void batchWithUnknownOutcomeIsNotReportedAsFailed(@TempDir Path temp) throws SQLException {
        FailingDatabase database = new FailingDatabase(new PlainSessionSource(temp.resolve("failing.db")));
        try (Connection other = new QuorliteDataSource(database).getConnection();
                Statement batch = other.createStatement()) {
            batch.addBatch("CREATE TABLE t(a)");
            database.failNext("execute", Condition.OUTCOME_UNKNOWN);
            assertThatThrownBy(batch::executeBatch).isInstanceOf(SQLNonTransientConnectionException.class);
        }
    }

    @Test
    void queryAndNetworkTimeoutsCancelStatement() throws SQLException {
        statement.setQueryTimeout(1);
        assertThat(catchThrowableOfType(SQLTimeoutException.class, () -> statement.executeQuery(ENDLESS))
                        .getSQLState())
                .isEqualTo("57014");
        statement.setQueryTimeout(0);
        connection.setNetworkTimeout(Runnable::run, 50);
        assertThatThrownBy(() -> statement.executeQuery(ENDLESS)).isInstanceOf(SQLTimeoutException.class);
    }

    @Test
    void anotherThreadCanCancelStatement() throws Exception {
        CompletableFuture<Void> running = CompletableFuture.runAsync(() ->
                assertThatThrownBy(() -> statement.executeQuery(ENDLESS)).isInstanceOf(SQLTimeoutException.class));
        try (Statement other = connection.createStatement()) {
            other.cancel(); // a different statement, so this has no effect
        }
        for (int i = 0; i < 1_000 && !running.isDone(); i++) {
            statement.cancel();
            TimeUnit.MILLISECONDS.sleep(10);
        }
        running.get(10, TimeUnit.SECONDS);
        assertThat(column(statement.executeQuery("SELECT 1"))).containsExactly(1);
    }

    @Test
    void closeCascadesBetweenStatementsAndResultSets() throws SQLException {
        ResultSet rows = statement.executeQuery("SELECT 1");
        statement.closeOnCompletion();
        rows.close();
        assertThat(statement.isClosed()).isTrue();
        Statement second = connection.createStatement();
        ResultSet open = second.executeQuery("SELECT 1");
        second.close();
        assertThat(open.isClosed()).isTrue();
        assertThat(connection.isValid(1)).isTrue();
        connection.close();
        connection.close();
        assertThat(connection.isValid(1)).isFalse();
        assertThat(catchThrowableOfType(SQLException.class, connection::createStatement)
                        .getSQLState())
                .startsWith("08");
    }

    @Test
    void updateCountCoversAllStatementsOfSqlString() throws SQLException {
        assertThat(statement.executeUpdate(
                        "CREATE TABLE u(a); INSERT INTO u VALUES (1), (2); DELETE FROM u WHERE a = 1"))
                .isEqualTo(3);
        try (PreparedStatement both = connection.prepareStatement("INSERT INTO u VALUES (?); UPDATE u SET a = 0")) {
            for (int i = 0; i < 2; i++) {
                both.setInt(1, i);
                both.addBatch();
            }
            assertThat(both.executeBatch()).containsExactly(3, 4);
        }
    }

    @Test
    void negativeLengthsAreSqlExceptions() throws SQLException {
        ResultSet row = statement.executeQuery("SELECT 'abc'");
        assertThat(row.next()).isTrue();
        assertThatThrownBy(() -> row.getClob(1).getSubString(1, -1)).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> row.getClob(1).getCharacterStream(1, Long.MIN_VALUE))
                .isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> row.getBlob(1).getBytes(1, -1)).isInstanceOf(SQLException.class);
        try (PreparedStatement query = connection.prepareStatement("SELECT ?")) {
            assertThatThrownBy(() -> query.setBinaryStream(1, row.getBinaryStream(1), -1))
                    .isInstanceOf(SQLException.class);
        }
    }

    @Test
    void metadataNamesReferencedPrimaryKeyAndIgnoresCaseOfTableTypes() throws SQLException {
        statement.execute("CREATE TABLE p(id, CONSTRAINT p_key PRIMARY KEY(id)); CREATE TABLE c(p REFERENCES p)");
        ResultSet keys = connection.getMetaData().getImportedKeys(null, null, "c");
        assertThat(keys.next()).isTrue();
        assertThat(keys.getString("PK_NAME")).isEqualTo("p_key");
        assertThat(column(connection.getMetaData().getTables(null, null, "%", new String[] {"table", "table"})))
                .hasSize(3);
    }

    @Test
    void firstRowIsReadableBeforeNextAsInSqliteJdbc() throws SQLException {
        ResultSet rows = statement.executeQuery("VALUES (3900000000), (2)");
        assertThat(rows.getMetaData().getColumnType(1)).isEqualTo(Types.BIGINT);
        assertThat(rows.getLong(1)).isEqualTo(3_900_000_000L);
        assertThat(column(rows)).containsExactly(3_900_000_000L, 2);
    }

    @Test
    void metadataListsTemporaryTables() throws SQLException {
        statement.execute("CREATE TEMP TABLE scratch(a)");
        assertThat(connection
                        .getMetaData()
                        .getTables(null, null, "scratch", null)
                        .getString("TABLE_TYPE"))
                .isEqualTo("GLOBAL TEMPORARY");
    }
}
