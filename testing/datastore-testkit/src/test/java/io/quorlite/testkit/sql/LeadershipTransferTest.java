package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.failure;
import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a transfer of leadership gives a running statement the SQLState that the documented retry loop expects.
 */
@Full
@Timeout(120)
@RealTime
class LeadershipTransferTest {
    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n";

    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    /** The first case repeats, because it races with the time for which the follower waits for its former leader. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, false", "false, false", "false, true", "true, true"})
    void slowQueryInTransactionFailsWithConflict(boolean onLeader, boolean afterWrite) throws Exception {
        TestMember leader = cluster.leader();
        TestMember follower = cluster.follower();
        TestMember member = onLeader ? leader : follower;
        try (Connection connection =
                member.store().databases().dataSource("app").getConnection()) {
            run(connection, "CREATE TABLE IF NOT EXISTS t(a)");
            connection.setAutoCommit(false);
            run(connection, afterWrite ? "INSERT INTO t VALUES (1)" : "SELECT * FROM t");
            CompletableFuture<SQLException> query = CompletableFuture.supplyAsync(() -> failure(connection, ENDLESS));
            TimeUnit.MILLISECONDS.sleep(100); // the result must be the same if the query has not started

            leader.store()
                    .transferLeadership(follower.store().status().replication().memberId())
                    .get();

            assertThat(query.get().getSQLState()).isEqualTo("40001");
            connection.rollback();
            assertThat(rows(connection, "SELECT * FROM t")).isEmpty();
        }
    }

    /** A follower polls every second here, and the transfer follows a drain of 667 ms. */
    @Test
    void slowQueryFailsWithConflictIfItsPollExpiresDuringTransfer() throws Exception {
        try (TestCluster quick = TestCluster.start(3, settings -> settings.requestTimeout(Duration.ofSeconds(2)))) {
            for (int delayMillis : new int[] {200, 260, 320}) {
                TestMember leader = quick.leader();
                TestMember follower = quick.follower();
                assertSlowQueryConflicts(
                        follower,
                        delayMillis,
                        () -> leader.store()
                                .transferLeadership(
                                        follower.store().status().replication().memberId())
                                .get());
            }
        }
    }

    @Test
    void slowQueryFailsWithConflictInPlannedStopOfLeader() throws Exception {
        TestMember leader = cluster.leader();
        assertSlowQueryConflicts(cluster.follower(), 100, leader::stop);
    }

    private static void assertSlowQueryConflicts(TestMember member, int delayMillis, AutoCloseable endOfLeadership)
            throws Exception {
        try (Connection connection =
                member.store().databases().dataSource("app").getConnection()) {
            run(connection, "CREATE TABLE IF NOT EXISTS t(a)");
            connection.setAutoCommit(false);
            run(connection, "SELECT * FROM t");
            CompletableFuture<SQLException> query = CompletableFuture.supplyAsync(() -> failure(connection, ENDLESS));
            TimeUnit.MILLISECONDS.sleep(delayMillis);

            endOfLeadership.close();

            assertThat(query.get().getSQLState()).as(query.get().getMessage()).isEqualTo("40001");
        }
    }
}
