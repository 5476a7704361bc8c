package io.quorlite.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.remote.DirectTransport;
import io.quorlite.jdbc.session.internal.remote.DirectTransport.Fate;
import io.quorlite.jdbc.session.internal.remote.HostLimits;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a JDBC connection whose transport has ended reports an SQLState of class 08 or 57P02, and is closed. */
@Timeout(60)
@SafetyVerdict
class LostConnectionTest {
    @TempDir
    private Path temp;

    private SessionHost host;
    private DirectTransport carrier;
    private Connection connection;
    private Statement statement;

    @BeforeEach
    void connect() throws SQLException {
        PlainSessionSource database = new PlainSessionSource(temp.resolve("test.db"));
        host = new SessionHost((name, create) -> database, new HostLimits(9, 8 << 20, Duration.ofMinutes(5)));
        carrier = new DirectTransport(host.connect(), 0, 60_000);
        connection = new QuorliteDataSource(new SessionSource() {
                    @Override
                    public Session open() {
                        return new RemoteSession(carrier, "test.db", true);
                    }

                    @Override
                    public String url() {
                        return database.url();
                    }
                })
                .getConnection();
        statement = connection.createStatement();
        statement.execute("CREATE TABLE t(a)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
        host.close();
    }

    private static String state(ThrowingCallable call) {
        return catchThrowableOfType(SQLException.class, call).getSQLState();
    }

    private void assertClosed(String stateOfCommitAndRollback) throws SQLException {
        assertThat(connection.isClosed()).isTrue();
        assertThat(connection.isValid(1)).isFalse();
        assertThat(state(() -> statement.execute("SELECT 1"))).isEqualTo("08003");
        assertThat(state(connection::rollback)).isEqualTo(stateOfCommitAndRollback);
        assertThat(state(connection::commit)).isEqualTo(stateOfCommitAndRollback);
    }

    @ParameterizedTest
    @CsvSource({
        "true,  SELECT 1,                 NOT_SENT,   08001, 08003",
        "true,  SELECT 1,                 REPLY_LOST, 57P02, 57P02",
        "true,  INSERT INTO t VALUES (1), NOT_SENT,   08001, 08003",
        "true,  INSERT INTO t VALUES (1), REPLY_LOST, 08007, 08007",
        "false, SELECT 1,                 NOT_SENT,   08001, 08003",
        "false, INSERT INTO t VALUES (1), NOT_SENT,   08001, 08003",
        "false, INSERT INTO t VALUES (1), REPLY_LOST, 57P02, 57P02"
    })
    void failedStatementClosesConnection(boolean autoCommit, String sql, Fate fate, String first, String later)
            throws SQLException {
        connection.setAutoCommit(autoCommit);
        carrier.endAtFirstLoss();
        carrier.next(fate);
        assertThat(state(() -> statement.execute(sql))).isEqualTo(first);
        assertClosed(later);
    }

    @ParameterizedTest
    @CsvSource({"NOT_SENT, 08001, 08003", "LOST, 08007, 08007", "REPLY_LOST, 08007, 08007"})
    void commitIsUnknownIfItMayHaveArrived(Fate fate, String first, String later) throws SQLException {
        connection.setAutoCommit(false);
        statement.execute("INSERT INTO t VALUES (1)");
        carrier.endAtFirstLoss();
        carrier.next(fate);
        assertThat(state(connection::commit)).isEqualTo(first);
        assertClosed(later);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rollbackFailsAndClosesConnection(boolean inTransaction) throws SQLException {
        connection.setAutoCommit(false);
        if (inTransaction) {
            statement.execute("INSERT INTO t VALUES (1)");
        }
        carrier.end();
        assertThat(state(connection::rollback)).isEqualTo("08001");
        assertClosed("08003");
    }

    @Test
    void openResultFailsAtItsNextPage() throws SQLException {
        statement.setFetchSize(1);
        try (ResultSet rows = statement.executeQuery("VALUES (1), (2), (3)")) {
            assertThat(rows.next()).isTrue();
            carrier.end();
            assertThat(state(rows::next)).isEqualTo("08001");
            assertThat(state(rows::next)).as("not the end of the result").isEqualTo("08003");
        }
        assertClosed("08003");
    }

    @Test
    void validationClosesConnection() throws SQLException {
        connection.setAutoCommit(false);
        statement.execute("INSERT INTO t VALUES (1)");
        carrier.end();
        assertThat(connection.isValid(1)).isFalse();
        assertClosed("08003");
    }

    @ParameterizedTest
    @CsvSource({"NOT_SENT, 40001", "LOST, 57P02"})
    void lostMessageOnUsableTransportKeepsConnectionOpen(Fate fate, String expected) throws SQLException {
        connection.setAutoCommit(false);
        carrier.next(fate);
        assertThat(state(() -> statement.execute("INSERT INTO t VALUES (1)"))).isEqualTo(expected);
        connection.rollback();
        assertThat(connection.isValid(30)).isTrue();
    }
}
