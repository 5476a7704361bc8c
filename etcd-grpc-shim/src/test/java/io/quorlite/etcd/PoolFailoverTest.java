package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A busy HikariCP pool with default settings moves to another node after its follower is killed. */
@Full
@Timeout(180)
@RealTime
@SafetyVerdict
class PoolFailoverTest {
    private static final int CLIENTS = 3;

    /** The commits that each client makes before the kill, and again after it. */
    private static final int COMMITS = 10;

    /** Each of the pool's ten connections fails once; the remainder allows for elections. */
    private static final int FAILURES_MAX = 100;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> rolledBack = ConcurrentHashMap.newKeySet();
    private final CountDownLatch busy = new CountDownLatch(CLIENTS);
    private volatile boolean killed;

    @Test
    void poolEvictsConnectionsOfKilledFollower() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (TestCluster cluster = TestCluster.startThree()) {
            TestMember follower = cluster.follower();
            TestMember survivor = cluster.leader();
            try (RunningServer first = serve(follower);
                    RunningServer second = serve(survivor);
                    HikariDataSource pool = pool(first, second);
                    Connection embedded =
                            follower.store().databases().dataSource("app").getConnection()) {
                execute(embedded, "CREATE TABLE t(id PRIMARY KEY)");
                embedded.setAutoCommit(false);
                execute(embedded, "INSERT INTO t VALUES ('embedded')");
                List<Future<Void>> clients = new ArrayList<>();
                for (int i = 0; i < CLIENTS; i++) {
                    String name = "client" + i;
                    clients.add(threads.submit(() -> work(pool, name)));
                }
                assertThat(busy.await(60, TimeUnit.SECONDS)).isTrue();

                first.close();
                follower.kill();
                killed = true;

                for (Future<Void> client : clients) {
                    client.get(60, TimeUnit.SECONDS);
                }
                assertThat(catchThrowableOfType(SQLException.class, embedded::commit)
                                .getSQLState())
                        .isEqualTo("08001");
                assertThat(embedded.isClosed()).isTrue();
                rolledBack.add("embedded");
                assertThat(rows(survivor)).containsAll(committed).doesNotContainAnyElementsOf(rolledBack);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static RunningServer serve(TestMember member) throws Exception {
        return RunningServer.start(
                MemberStore.of(member.store()),
                EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
    }

    private static HikariDataSource pool(RunningServer first, RunningServer second) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:quorlite://127.0.0.1:%d,127.0.0.1:%d/app?create=true&preferLeader=false"
                .formatted(first.port(), second.port()));
        config.setAutoCommit(false);
        return new HikariDataSource(config);
    }

    /** Runs transactions without a pause, so that the pool never validates the connection that it hands out. */
    private Void work(DataSource pool, String name) {
        int commits = 0;
        int commitsAfterKill = 0;
        List<String> failures = new ArrayList<>();
        for (int i = 0; commitsAfterKill < COMMITS && !Thread.currentThread().isInterrupted(); i++) {
            boolean afterKill = killed;
            String id = name + "." + i;
            try (Connection connection = pool.getConnection()) {
                execute(connection, "INSERT INTO t VALUES ('" + id + "')");
                connection.commit();
                committed.add(id);
                commitsAfterKill += afterKill ? 1 : 0;
                if (++commits == COMMITS) {
                    busy.countDown();
                }
            } catch (SQLException e) {
                failures.add(e.getSQLState() + " " + e.getMessage());
                assertThat(failures).hasSizeLessThan(FAILURES_MAX);
                if (!"08007".equals(e.getSQLState())) {
                    rolledBack.add(id);
                }
            }
        }
        return null;
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static List<String> rows(TestMember member) throws SQLException {
        List<String> ids = new ArrayList<>();
        try (Connection connection =
                        member.store().databases().dataSource("app").getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM t")) {
            while (rows.next()) {
                ids.add(rows.getString(1));
            }
        }
        return ids;
    }
}
