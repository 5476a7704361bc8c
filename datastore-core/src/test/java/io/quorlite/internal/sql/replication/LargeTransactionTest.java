package io.quorlite.internal.sql.replication;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.awaitValues;
import static io.quorlite.datastore.TestSqlClient.repeat;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions that are too large to be replayed, and that take many log entries, on three members. */
@Timeout(180)
@RealTime
@SafetyVerdict
@Full
class LargeTransactionTest {
    private static final int ROWS = 20;
    private static final String ENDLESS =
            "INSERT INTO t(b) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n";

    @TempDir
    Path temp;

    private LoopbackCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new LoopbackCluster(temp, settings -> {}).startAll();
        await("the cluster's version", () -> leader().version().isAtLeast(0, Release.THIS.minor()));
        get(leader().databases().create("app"));
        repeat(this::leader, "app", "CREATE TABLE IF NOT EXISTS t(a INTEGER PRIMARY KEY, b)");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private MemberStore leader() throws Exception {
        return cluster.member(cluster.leader());
    }

    private static Connection insertRows(MemberStore member) throws SQLException {
        Connection connection = member.databases().dataSource("app").getConnection();
        connection.setAutoCommit(false);
        Random random = new Random(1);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t(b) VALUES (?)")) {
            for (int i = 0; i < ROWS; i++) {
                byte[] value = new byte[1 << 20];
                random.nextBytes(value);
                insert.setBytes(1, value);
                insert.executeUpdate();
            }
        }
        return connection;
    }

    @Test
    void commitsThroughFollowerAndLeavesIdenticalFiles() throws Exception {
        try (Connection connection = insertRows(cluster.member(cluster.follower()))) {
            connection.commit();
        }

        for (MemberStore member : cluster.members()) {
            assertThat(awaitValues(member, "app", "SELECT count(*) FROM t")).containsExactly((long) ROWS);
        }
        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            cluster.stop(member);
            assertThat(Files.mismatch(temp.resolve("n" + member + "/db/sql/1.db"), temp.resolve("n0/db/sql/1.db")))
                    .isEqualTo(-1);
        }
    }

    /**
     * SQLite rolls back a transaction whose write is interrupted. The rest must not be committed without the earlier
     * rows.
     */
    @Test
    void timedOutWriteAbortsTheTransaction() throws Exception {
        try (Connection connection = insertRows(leader());
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);

            assertThatThrownBy(() -> statement.executeUpdate(ENDLESS)).isInstanceOf(SQLTimeoutException.class);

            assertThatThrownBy(() -> statement.executeUpdate("INSERT INTO t(b) VALUES ('rest')"))
                    .hasMessageContaining("the transaction was aborted");
            assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
        }
        assertThat(awaitValues(leader(), "app", "SELECT count(*) FROM t")).containsExactly(0L);
    }
}
