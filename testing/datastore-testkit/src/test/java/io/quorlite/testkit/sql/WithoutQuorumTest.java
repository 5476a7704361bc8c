package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the SQLStates that an application gets while two of three members are down, and that its connections work again
 * afterwards.
 */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class WithoutQuorumTest {
    @RegisterExtension
    static final ClusterExtension cluster =
            ClusterExtension.of(3, settings -> settings.requestTimeout(Duration.ofSeconds(2)));

    @Test
    void reportsCorrectSqlStatesWithoutQuorumAndRecovers() throws Exception {
        TestMember member = cluster.leader();
        QuorliteDataSource database = member.store().databases().dataSource("app");
        try (Connection connection = database.getConnection();
                Connection committing = database.getConnection();
                Connection stale = database.reading(ReadLevel.STALE).getConnection()) {
            run(connection, "CREATE TABLE t(a)");
            committing.setAutoCommit(false);
            run(committing, "INSERT INTO t VALUES ('maybe')");
            cluster.members().stream().filter(other -> other != member).forEach(TestMember::kill);

            assertThat(state(committing::commit)).isEqualTo("08007");
            // The commit may time out before the leader steps down, and a write that the step-down interrupts reports
            // 40001.
            while (MemberStore.of(member.store()).recentReplication().isLeader()) {
                TimeUnit.MILLISECONDS.sleep(10); // limited by the class's timeout
            }
            assertThat(state(() -> run(connection, "INSERT INTO t VALUES ('never')")))
                    .isEqualTo("08001");
            assertThat((Throwable) catchThrowableOfType(SQLException.class, () -> read(connection)))
                    .hasFieldOrPropertyWithValue("SQLState", "08001")
                    .hasMessageContaining("no leader"); // the sql command derives its exit code from these words
            assertThat(read(stale)).isEmpty();

            cluster.restore();
            run(connection, "INSERT INTO t VALUES ('then')");
            assertThat(read(connection)).isIn("then", "maybe,then");
        }
    }

    private static String state(ThrowingCallable call) {
        return catchThrowableOfType(SQLException.class, call).getSQLState();
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT coalesce(group_concat(a), '') FROM t")) {
            rows.next();
            return rows.getString(1);
        }
    }
}
