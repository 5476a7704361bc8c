package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.FailingDatabase;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionsTest {
    private QuorliteDataSource database;
    private Connection connection;

    @BeforeEach
    void open(@TempDir Path temp) throws SQLException {
        database = new QuorliteDataSource(new PlainSessionSource(temp.resolve("test.db")));
        connection = database.getConnection();
        run(connection, "CREATE TABLE t(a INTEGER PRIMARY KEY, b)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long count(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM t")) {
            assertThat(rows.next()).isTrue();
            return rows.getLong(1);
        }
    }

    @Test
    void transactionSpansFirstStatementToCommitOrRollback() throws SQLException {
        connection.setAutoCommit(false);
        assertThat(connection.unwrap(Session.class).inTransaction()).isFalse();
        run(connection, "INSERT INTO t VALUES (1, 1)");
        connection.rollback();
        run(connection, "INSERT INTO t VALUES (2, 2)");
        try (Connection other = database.getConnection()) {
            assertThat(count(other)).isZero();
            connection.commit();
            assertThat(count(other)).isOne();
            run(connection, "INSERT INTO t VALUES (3, 3)");
            connection.setAutoCommit(true);
            assertThat(count(other)).isEqualTo(2);
        }
        assertThatThrownBy(connection::commit).hasMessageContaining("auto-commit");
    }

    @Test
    void abortedTransactionRejectsStatementsUntilItIsEnded() throws SQLException {
        connection.setAutoCommit(false);
        try (Connection other = database.getConnection()) {
            assertThat(count(connection)).isZero();
            run(other, "INSERT INTO t VALUES (1, 1)");
            SQLException conflict = catchThrowableOfType(
                    SQLTransactionRollbackException.class, () -> run(connection, "INSERT INTO t VALUES (2, 2)"));
            assertThat(conflict.getSQLState()).isEqualTo("40001");
            assertThat(conflict.getErrorCode()).isEqualTo(5);

            SQLException over =
                    catchThrowableOfType(SQLException.class, () -> run(connection, "INSERT INTO t VALUES (3, 3)"));
            assertThat(over.getSQLState()).isEqualTo(Condition.TRANSACTION_FAILED.sqlState());
            assertThatThrownBy(connection::commit).isInstanceOf(SQLTransactionRollbackException.class);

            run(connection, "INSERT INTO t VALUES (4, 4)");
            connection.commit();
            assertThat(count(other)).isEqualTo(2);
        }
    }

    @Test
    void failedStatementKeepsRestOfTransaction() throws SQLException {
        connection.setAutoCommit(false);
        run(connection, "INSERT INTO t VALUES (1, 1)");
        assertThatThrownBy(() -> run(connection, "INSERT INTO t VALUES (2, 2); INSERT INTO t VALUES (1, 1)"))
                .hasMessage("UNIQUE constraint failed: t.a");
        run(connection, "INSERT INTO t VALUES (3, 3)");
        connection.commit();
        assertThat(count(connection)).isEqualTo(2);
    }

    @Test
    void rollsBackToSavepoints() throws SQLException {

        connection.setAutoCommit(false);
        run(connection, "INSERT INTO t VALUES (1, 1)");
        Savepoint first = connection.setSavepoint("same \"name\"");
        run(connection, "INSERT INTO t VALUES (2, 2)");
        Savepoint second = connection.setSavepoint("same \"name\"");
        run(connection, "INSERT INTO t VALUES (3, 3)");
        connection.rollback(second);
        assertThat(count(connection)).isEqualTo(2);
        connection.rollback(first);
        connection.releaseSavepoint(first);
        connection.commit();
        assertThat(count(connection)).isOne();
        assertThat(first.getSavepointName()).isEqualTo("same \"name\"");

        Savepoint later = connection.setSavepoint();
        assertThatThrownBy(() -> connection.rollback(first)).hasMessageContaining("transaction has ended");
        connection.rollback(later);
    }

    @Test
    void readOnlyConnectionRejectsWrites() throws SQLException {
        connection.setReadOnly(true);
        for (boolean autoCommit : new boolean[] {true, false}) {
            connection.setAutoCommit(autoCommit);
            assertThat(count(connection)).isZero();
            SQLException refused =
                    catchThrowableOfType(SQLException.class, () -> run(connection, "INSERT INTO t VALUES (1, 1)"));
            assertThat(refused.getSQLState()).isEqualTo("25006");
        }
        assertThatThrownBy(() -> connection.setReadOnly(false)).hasMessageContaining("commit or roll back first");
        connection.rollback();
        connection.setReadOnly(false);
        run(connection, "INSERT INTO t VALUES (1, 1)");
        connection.commit();
    }

    @Test
    void commitAndRollbackEndTransactionBegunBySql() throws SQLException {
        run(connection, "BEGIN; INSERT INTO t VALUES (1, 1)");
        connection.rollback();
        run(connection, "BEGIN");
        run(connection, "INSERT INTO t VALUES (1, 1)");
        connection.commit();
        assertThat(count(connection)).isOne();
    }

    /** A script that continues after a failure must not commit only part of a transaction. */
    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "BEGIN; SELECT 1", "SAVEPOINT s"})
    void abortedSqlTransactionRejectsStatementsUntilItIsEnded(String begin) throws SQLException {
        FailingDatabase failing = new FailingDatabase(database.unwrap(SessionSource.class));
        try (Connection script = new QuorliteDataSource(failing).getConnection()) {
            run(script, begin);
            run(script, "INSERT INTO t VALUES (1, 1)");
            failing.failNext("execute", Condition.CONFLICT);
            assertThatThrownBy(() -> run(script, "INSERT INTO t VALUES (2, 2)"))
                    .isInstanceOf(SQLTransactionRollbackException.class);
            for (String sql : new String[] {"INSERT INTO t VALUES (3, 3)", "SAVEPOINT a", "SELECT 1; COMMIT"}) {
                assertThat(catchThrowableOfType(SQLException.class, () -> run(script, sql))
                                .getSQLState())
                        .isEqualTo(Condition.TRANSACTION_FAILED.sqlState());
            }
            assertThatThrownBy(() -> run(script, "COMMIT")).isInstanceOf(SQLTransactionRollbackException.class);
            assertThat(count(script)).isZero();

            failing.failNext("execute", Condition.CONFLICT);
            assertThatThrownBy(() -> run(script, "BEGIN; INSERT INTO t VALUES (1, 1)"))
                    .isInstanceOf(SQLTransactionRollbackException.class);
            run(script, "ROLLBACK; INSERT INTO t VALUES (4, 4)");
            run(script, begin);
            rollBackUnseen(script);
            assertThat(script.isValid(1)).isTrue();
            assertThatThrownBy(() -> run(script, "INSERT INTO t VALUES (5, 5)")).hasMessageContaining("run ROLLBACK");
            run(script, "BEGIN");
            failing.failNext("execute", Condition.CONFLICT);
            assertThatThrownBy(() -> run(script, "COMMIT")).isInstanceOf(SQLTransactionRollbackException.class);
            run(script, "INSERT INTO t VALUES (6, 6)");
            assertThat(count(script)).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INSERT INTO t VALUES (1, 1)                | 08007 | 1
            BEGIN; INSERT INTO t VALUES (1, 1); COMMIT | 08007 | 1
            BEGIN; INSERT INTO t VALUES (1, 1)         | 40001 | 0
            SELECT 1                                   | 40001 | 0
            """)
    void conflictAfterPragmaIsRetryableOnlyIfNothingWasCommitted(String before, String sqlState, int rows)
            throws SQLException {
        FailingDatabase failing = new FailingDatabase(database.unwrap(SessionSource.class));
        failing.conflictOn("(2, 2)");
        try (Connection script = new QuorliteDataSource(failing).getConnection()) {
            String sql = before + "; PRAGMA foreign_keys = ON; INSERT INTO t VALUES (2, 2)";

            assertThat(catchThrowableOfType(SQLException.class, () -> run(script, sql))
                            .getSQLState())
                    .isEqualTo(sqlState);
        }
        assertThat(count(connection)).isEqualTo(rows);
    }

    /** Rolls back the session without the driver's knowledge, as the database might. */
    private static void rollBackUnseen(Connection connection) throws SQLException {
        try {
            connection.unwrap(Session.class).rollback();
        } catch (SessionException e) {
            throw new AssertionError(e);
        }
    }

    /** The dump has the format that the sqlite3 shell writes. */
    @Test
    void loadsDumpThatDisablesForeignKeys() throws SQLException {
        run(connection, """
                PRAGMA foreign_keys=OFF;
                BEGIN TRANSACTION;
                CREATE TABLE child(t REFERENCES t);
                INSERT INTO child VALUES(1);
                INSERT INTO t VALUES(1,'later');
                COMMIT;
                """);
        try (Statement statement = connection.createStatement();
                ResultSet keys = statement.executeQuery("PRAGMA foreign_keys")) {
            assertThat(keys.next()).isTrue();
            assertThat(keys.getInt(1)).isZero();
        }
        run(connection, "INSERT INTO child VALUES (2); PRAGMA main.foreign_keys(on)");
        assertThatThrownBy(() -> run(connection, "INSERT INTO child VALUES (3)"))
                .isInstanceOf(SQLIntegrityConstraintViolationException.class);
        connection.setAutoCommit(false);
        assertThat(count(connection)).isOne();
        run(connection, "PRAGMA foreign_keys = 0"); // ignored inside a transaction
        assertThatThrownBy(() -> run(connection, "INSERT INTO child VALUES (3)"))
                .isInstanceOf(SQLIntegrityConstraintViolationException.class);
        connection.rollback();
    }

    @Test
    void queryOnlyCannotChangeInsideTransaction() throws SQLException {
        connection.setAutoCommit(false);
        run(connection, "INSERT INTO t VALUES (1, 1)");
        run(connection, "PRAGMA query_only = OFF");
        assertThatThrownBy(() -> run(connection, "PRAGMA query_only = ON"))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("0A500"));
        connection.commit();
        run(connection, "PRAGMA query_only = ON");
        assertWriteIsRejected();
        assertThat(count(connection)).isOne();
    }

    @Test
    void queryOnlyAndReadOnlyModeDoNotUndoEachOther() throws SQLException {
        connection.setReadOnly(true);
        run(connection, "PRAGMA query_only = ON; PRAGMA query_only = OFF");
        assertWriteIsRejected();
        run(connection, "PRAGMA query_only = ON");
        connection.setReadOnly(false);
        assertThat(connection.isReadOnly()).isFalse();
        assertWriteIsRejected();
        run(connection, "PRAGMA query_only = OFF; INSERT INTO t VALUES (1, 1)");
        assertThat(count(connection)).isOne();
    }

    private void assertWriteIsRejected() {
        assertThatThrownBy(() -> run(connection, "INSERT INTO t VALUES (2, 2)"))
                .isInstanceOfSatisfying(
                        SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(8));
    }

    @Test
    void isolationIsAlwaysSerializable() throws SQLException {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        assertThatThrownBy(() -> connection.setTransactionIsolation(Connection.TRANSACTION_NONE))
                .isInstanceOf(SQLException.class);
    }

    @Test
    void supportsImmediateTransactionMode() throws SQLException {
        try (Connection immediate = database.immediate().getConnection()) {
            immediate.setAutoCommit(false);
            assertThat(count(immediate)).isZero();
            connection.setClientInfo("transactionMode", "immediate");
            assertThat(connection.getClientInfo("transactionMode")).isEqualTo("immediate");
            connection.setAutoCommit(false);
            run(immediate, "INSERT INTO t VALUES (1, 1)");
            immediate.commit();
            assertThat(count(connection)).isOne();
        }
        assertThatThrownBy(() -> connection.setClientInfo("readLevel", "dirty")).hasMessageContaining("not \"dirty\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"release", "commit", "setAutoCommit"})
    void savepointSuspendsAutoCommitUntilItsTransactionEnds(String end) throws SQLException {
        Savepoint outer = connection.setSavepoint();
        run(connection, "INSERT INTO t VALUES (1, 1)");
        connection.rollback(outer);
        run(connection, "INSERT INTO t VALUES (2, 2)");
        connection.releaseSavepoint(connection.setSavepoint());
        try (Connection other = database.getConnection()) {
            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(count(other)).isZero();
            switch (end) {
                case "release" -> connection.releaseSavepoint(outer);
                case "commit" -> connection.commit();
                default -> connection.setAutoCommit(true);
            }
            assertThat(connection.getAutoCommit()).isTrue();
            assertThat(count(other)).isOne();
        }
        assertThatThrownBy(() -> connection.rollback(outer)).hasMessageContaining("transaction has ended");
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT", "ROLLBACK"})
    void foreignKeysThatWereTurnedOnInsideTransactionApplyAfterIt(String end) throws SQLException {
        run(connection, "CREATE TABLE child(t REFERENCES t)");
        connection.setAutoCommit(false);
        run(connection, "PRAGMA foreign_keys=OFF; INSERT INTO child VALUES (1); PRAGMA foreign_keys=ON");
        run(connection, end);

        assertThatThrownBy(() -> run(connection, "INSERT INTO child VALUES (2)"))
                .isInstanceOf(SQLIntegrityConstraintViolationException.class);
    }
}
