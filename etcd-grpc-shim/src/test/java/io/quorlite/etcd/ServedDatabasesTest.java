package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.TestCluster;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that remote JDBC clients can use an SQL database through any member and continue after the leader fails. */
@Full
@Timeout(180)
@RealTime
@SafetyVerdict
class ServedDatabasesTest {
    private static final int CLIENTS = 6;
    private static final int ENOUGH = 100;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> rolledBack = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    /**
     * If the leader is partitioned instead of killed, clients move to other members, and messages in flight to it
     * arrive after the partition heals.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportedCommitOutcomesAreAccurateAcrossLeaderFailure(boolean killed) throws Exception {
        Map<TestMember, RunningServer> servers = new HashMap<>();
        try (TestCluster cluster = TestCluster.startThree()) {
            for (TestMember member : cluster.members()) {
                servers.put(member, serve(MemberStore.of(member.store())));
            }
            List<String> hosts = servers.values().stream()
                    .map(server -> "127.0.0.1:" + server.port())
                    .toList();
            try (Connection connection = connect(hosts, 0);
                    Statement statement = connection.createStatement()) {
                statement.execute(
                        "CREATE TABLE total(n); INSERT INTO total VALUES (0); CREATE TABLE done(id PRIMARY KEY)");
                connection.commit();
            }
            ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
            List<Future<?>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                clients.add(threads.submit(() -> work(hosts, client)));
            }
            awaitCommitted(ENOUGH);
            TestMember leader = cluster.leader();
            if (killed) {
                leader.kill();
                Objects.requireNonNull(servers.remove(leader)).close();
            } else {
                cluster.cutOff(leader);
            }
            awaitCommitted(2 * ENOUGH);
            cluster.heal();
            stopped = true;
            for (Future<?> client : clients) {
                client.get(60, TimeUnit.SECONDS);
            }
            threads.shutdown();
            for (int first = 0; first < hosts.size(); first++) {
                check(hosts, first);
            }
        } finally {
            servers.values().forEach(RunningServer::close);
        }
    }

    private static RunningServer serve(MemberStore store) throws Exception {
        return RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
    }

    private void awaitCommitted(int count) throws InterruptedException {
        for (int i = 0; i < 3_000 && committed.size() < count; i++) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(committed).hasSizeGreaterThanOrEqualTo(count);
    }

    /** Connects with the host list rotated by {@code first}, so that clients start at different members. */
    private static Connection connect(List<String> hosts, int first) throws SQLException {
        List<String> order = new ArrayList<>(hosts);
        java.util.Collections.rotate(order, first);
        Connection connection = DriverManager.getConnection(
                "jdbc:quorlite://" + String.join(",", order) + "/app?create=true&preferLeader=false");
        connection.setAutoCommit(false);
        return connection;
    }

    private Void work(List<String> hosts, int client) throws SQLException {
        Connection connection = connect(hosts, client);
        for (int i = 0; !stopped; i++) {
            String id = client + "." + i;
            try {
                increment(connection, id);
                committed.add(id);
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.getMessage()).isIn("40001", "08001", "57P02", "08007");
                if (!e.getSQLState().equals("08007")) {
                    rolledBack.add(id);
                }
                connection = usable(connection, hosts, client);
            }
        }
        connection.close();
        return null;
    }

    /** Returns {@code connection} if it is still valid, and otherwise a new connection, as a connection pool would. */
    private static Connection usable(Connection connection, List<String> hosts, int client) throws SQLException {
        try {
            connection.rollback();
            if (connection.isValid(5)) {
                connection.rollback();
                return connection;
            }
        } catch (SQLException e) {
            // The connection is broken; replace it below.
        }
        connection.close();
        return connect(hosts, client);
    }

    private static void increment(Connection connection, String id) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            long total;
            try (ResultSet row = statement.executeQuery("SELECT n FROM total")) {
                row.next();
                total = row.getLong(1);
            }
            statement.executeUpdate("INSERT INTO done VALUES ('" + id + "')");
            statement.executeUpdate("UPDATE total SET n = " + (total + 1));
            connection.commit();
        }
    }

    /** Reads several pages in a transaction, which a follower fetches from the leader. */
    private void check(List<String> hosts, int first) throws SQLException {
        try (Connection connection = connect(hosts, first);
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(ENOUGH / 2);
            Set<String> done = new HashSet<>();
            try (ResultSet rows = statement.executeQuery("SELECT id FROM done")) {
                while (rows.next()) {
                    done.add(rows.getString(1));
                }
            }
            assertThat(done).containsAll(committed);
            assertThat(rolledBack.stream().filter(done::contains).collect(Collectors.toSet()))
                    .isEmpty();
            try (ResultSet row = statement.executeQuery("SELECT n FROM total")) {
                row.next();
                assertThat(row.getLong(1)).isEqualTo(done.size());
            }
        }
    }
}
