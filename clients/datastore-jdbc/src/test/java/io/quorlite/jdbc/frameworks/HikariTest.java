package io.quorlite.jdbc.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.FailingDatabase;
import io.quorlite.jdbc.session.Session;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class HikariTest extends FrameworkTest {
    private static HikariDataSource pool(FailingDatabase database) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(new QuorliteDataSource(database));
        config.setMaximumPoolSize(1);
        config.setAutoCommit(false);
        config.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        return new HikariDataSource(config);
    }

    private static Session insert(HikariDataSource pool, boolean commit) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("INSERT INTO t VALUES (1)");
            Session session = connection.unwrap(Session.class);
            if (commit) {
                connection.commit();
            }
            return session;
        }
    }

    @Test
    void rollsBackOpenTransactionsAndEvictsBrokenConnections(@TempDir Path temp) throws SQLException {
        FailingDatabase database = new FailingDatabase(database(temp));
        try (HikariDataSource pool = pool(database)) {
            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t(a)");
                connection.commit();
                connection.setReadOnly(true);
            }
            Session first = insert(pool, false);
            assertThat(first.inTransaction()).isFalse();
            assertThat(insert(pool, true)).isSameAs(first);

            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO t VALUES (1)");
                assertThatThrownBy(connection::createBlob).isInstanceOf(SQLFeatureNotSupportedException.class);
                connection.rollback(); // would fail if the pool had evicted the connection
            }

            database.failNext("commit", Condition.CONFLICT);
            assertThat(catchThrowableOfType(SQLException.class, () -> insert(pool, true))
                            .getSQLState())
                    .isEqualTo("40001");
            assertThat(insert(pool, true)).isSameAs(first);

            database.failNext("commit", Condition.OUTCOME_UNKNOWN);
            assertThat(catchThrowableOfType(SQLException.class, () -> insert(pool, true))
                            .getSQLState())
                    .isEqualTo("08007");
            assertThat(insert(pool, true)).isNotSameAs(first);

            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT count(*) FROM t")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getInt(1)).isEqualTo(3);
            }
        }
    }
}
