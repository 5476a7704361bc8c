package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorlite.jdbc.session.Session;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.transaction.SerializableTransactionRunner;
import org.jdbi.v3.core.transaction.TransactionIsolationLevel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests connection pools and SQL frameworks on three members whose leader is killed during a transaction. The failure
 * must be reported as retryable, and the retry must succeed.
 */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class FrameworksTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private LeaderKiller loss;
    private DataSource database;

    @BeforeEach
    void create() throws SQLException {
        loss = new LeaderKiller(cluster);
        database = loss.database();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE)");
            statement.execute("INSERT INTO t(name) VALUES ('acknowledged')");
        }
    }

    @Test
    void hikariKeepsItsConnections() throws SQLException {
        HikariConfig config = new HikariConfig();
        config.setDataSource(database);
        config.setMaximumPoolSize(1);
        config.setAutoCommit(false);
        try (HikariDataSource pool = new HikariDataSource(config)) {
            Session first;
            try (Connection connection = pool.getConnection()) {
                first = connection.unwrap(Session.class);
                SQLException lost =
                        catchThrowableOfType(SQLTransactionRollbackException.class, () -> insert(connection));
                assertThat(lost.getSQLState()).isEqualTo("40001");
            }
            try (Connection connection = pool.getConnection()) {
                assertThat(connection.unwrap(Session.class)).isSameAs(first);
                insert(connection);
            }
        }
        assertThat(loss.queryAllMembers("SELECT group_concat(name) FROM t")).isEqualTo("acknowledged,one,two");
    }

    private void insert(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("INSERT INTO t(name) VALUES ('one')");
            loss.killLeaderOnce();
            statement.executeUpdate("INSERT INTO t(name) VALUES ('two')");
            connection.commit();
        }
    }

    @Test
    void jdbiRetriesAutomatically() throws SQLException {
        Jdbi jdbi = Jdbi.create(database);
        jdbi.setTransactionHandler(new SerializableTransactionRunner());
        AtomicInteger attempts = new AtomicInteger();
        long id = jdbi.inTransaction(TransactionIsolationLevel.SERIALIZABLE, handle -> {
            attempts.incrementAndGet();
            int before =
                    handle.select("SELECT count(*) FROM t").mapTo(int.class).one();
            handle.execute("INSERT INTO t(name) VALUES (?)", "one");
            loss.killLeaderOnce();
            return handle.createUpdate("INSERT INTO t(name) VALUES (:name)")
                    .bind("name", "after " + before)
                    .executeAndReturnGeneratedKeys("id")
                    .mapTo(long.class)
                    .one();
        });
        assertThat(attempts).hasValue(2);
        assertThat(id).isEqualTo(3);
        assertThat(loss.queryAllMembers("SELECT group_concat(name) FROM t")).isEqualTo("acknowledged,one,after 1");
    }

    @Test
    void springReportsRetryableConcurrencyFailure() throws SQLException {
        JdbcTemplate template = new JdbcTemplate(database);
        TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database));
        Runnable work = () -> transaction.executeWithoutResult(status -> {
            template.update("INSERT INTO t(name) VALUES (?)", "one");
            loss.killLeaderOnce();
            template.update("UPDATE t SET name = name || '!' WHERE name = 'one'");
        });
        assertThat(catchThrowable(work::run)).isInstanceOf(ConcurrencyFailureException.class);
        work.run();
        assertThat(catchThrowable(() -> template.update("INSERT INTO t(name) VALUES ('one!')")))
                .isInstanceOf(DuplicateKeyException.class);
        assertThat(loss.queryAllMembers("SELECT group_concat(name) FROM t")).isEqualTo("acknowledged,one!");
    }
}
