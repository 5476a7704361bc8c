package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests concurrent read-modify-write increments from clients on all members, while leaders repeatedly fail and recover.
 */
@Full
@Timeout(300)
@RealTime
@SafetyVerdict
class CountersTest {
    @RegisterExtension
    static final ClusterExtension cluster =
            ClusterExtension.of(3, settings -> settings.requestTimeout(Duration.ofSeconds(3)));

    private static final int CLIENTS = 9;
    private static final int COUNTERS = 5;
    private static final int LOST = 3;
    private static final int KEPT_BETWEEN = 150;

    private final Set<String> kept = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private String database;
    private volatile boolean over;

    /** A way in which the leader fails and recovers. */
    private enum Loss {
        KILLED {
            @Override
            void lose(TestMember leader) {
                leader.kill();
            }

            @Override
            void bringBack(TestMember former) {
                former.start();
            }
        },
        /** A partition, which neither the leader nor its clients notice at once. */
        CUT_OFF {
            @Override
            void lose(TestMember leader) {
                cluster.cutOff(leader);
            }

            @Override
            void bringBack(TestMember former) {
                cluster.heal();
            }
        };

        abstract void lose(TestMember leader);

        abstract void bringBack(TestMember former);
    }

    @ParameterizedTest
    @EnumSource
    void noIncrementIsLostOrAppliedTwice(Loss loss) throws Exception {
        database = "counters-" + loss;
        try (Connection connection = connect(cluster.follower());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE counter(id INTEGER PRIMARY KEY, n INTEGER);"
                    + "INSERT INTO counter VALUES (0, 0), (1, 0), (2, 0), (3, 0), (4, 0);"
                    + "CREATE TABLE done(name TEXT PRIMARY KEY)");
        }
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<Future<?>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            clients.add(threads.submit(() -> {
                work(client);
                return null;
            }));
        }
        for (int i = 1; i <= LOST; i++) {
            awaitKept(i * KEPT_BETWEEN, clients);
            TestMember leader = cluster.leader();
            loss.lose(leader);
            awaitKept(i * KEPT_BETWEEN + KEPT_BETWEEN / 2, clients);
            loss.bringBack(leader);
        }
        over = true;
        for (Future<?> client : clients) {
            client.get();
        }
        threads.shutdown();

        cluster.restore();
        for (TestMember member : cluster.members()) {
            try (Connection connection = connect(member);
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT name, (SELECT sum(n) FROM counter) FROM done")) {
                Set<String> done = ConcurrentHashMap.newKeySet();
                while (rows.next()) {
                    done.add(rows.getString(1));
                    assertThat(rows.getInt(2)).isGreaterThanOrEqualTo(kept.size());
                }
                assertThat(done).containsAll(kept).doesNotContainAnyElementsOf(refused);
                assertThat(number(connection, "SELECT sum(n) FROM counter")).isEqualTo(done.size());
            }
        }
    }

    private void awaitKept(int count, List<Future<?>> clients) throws Exception {
        while (kept.size() < count) {
            for (Future<?> client : clients) {
                if (client.isDone()) {
                    client.get(); // throws the client's failure
                }
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private Connection connect(TestMember member) throws SQLException {
        return member.store().databases().dataSource(database).getConnection();
    }

    /** Runs one client, which rotates among the members and moves on after a failure, as behind a load balancer. */
    private void work(int client) throws SQLException {
        int at = client;
        for (int i = 0; !over; i++) {
            at += i % 20 == 0 ? 1 : 0;
            TestMember member = cluster.member(1 + at % 3);
            String name = client + "." + i;
            try (Connection connection = connect(member)) {
                connection.setAutoCommit(false);
                increment(connection, i % COUNTERS, name);
                kept.add(name);
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.toString()).isIn("40001", "08001", "57P02", "08007");
                at++; // also after 40001: a member that is cut off reports that state after each request timeout
                if (!"08007".equals(e.getSQLState())) {
                    refused.add(name);
                }
            } catch (IllegalStateException down) { // the member is not running
                at++;
                refused.add(name);
            }
        }
    }

    private static void increment(Connection connection, int counter, String name) throws SQLException {
        int n = number(connection, "SELECT n FROM counter WHERE id = " + counter);
        Thread.yield();
        try (PreparedStatement update = connection.prepareStatement("UPDATE counter SET n = ? WHERE id = ?");
                PreparedStatement insert = connection.prepareStatement("INSERT INTO done VALUES (?)")) {
            update.setInt(1, n + 1);
            update.setInt(2, counter);
            update.executeUpdate();
            insert.setString(1, name);
            insert.executeUpdate();
        }
        connection.commit();
    }

    private static int number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getInt(1);
        }
    }
}
