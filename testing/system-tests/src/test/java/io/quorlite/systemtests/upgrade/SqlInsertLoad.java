package io.quorlite.systemtests.upgrade;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.FormerBuild;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC client that inserts numbered rows into the database {@code app} while nodes restart, and records which inserts
 * were acknowledged.
 */
final class SqlInsertLoad implements AutoCloseable {
    static final String CREATE_TABLE = "CREATE TABLE inserted (n INTEGER NOT NULL, noise TEXT)";

    private static final long PAUSE_MILLIS = 100;
    private static final int INSERTS_MAX = 20_000;
    private static final int CALL_MILLIS_MAX = 30_000;

    /**
     * The SQLStates of a conflict, a lost leader and a lost connection. Each means that the insert was not committed.
     */
    private static final Set<String> NOT_COMMITTED = Set.of("40001", "08001", "08003", "57P02");

    private static final String OUTCOME_UNKNOWN = "08007";

    private final List<AgentNode> nodes;
    private final FormerDriver driver; // applications are upgraded after the nodes
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Integer> unknown = ConcurrentHashMap.newKeySet();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "sql-insert-load");
    private volatile @Nullable Exception failure;

    /** Starts the load on {@code nodes}. The table must exist. */
    SqlInsertLoad(List<AgentNode> nodes, FormerBuild release) throws IOException {
        this.driver = new FormerDriver(release);
        this.nodes = nodes;
        thread.setDaemon(true);
        thread.start();
    }

    /** Connects to one of {@code nodes}, with the client certificate of the first. */
    static Connection connect(List<AgentNode> nodes) throws SQLException {
        return limited(DriverManager.getConnection(url(nodes)));
    }

    private static Connection limited(Connection connection) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, CALL_MILLIS_MAX);
        return connection;
    }

    /** Returns the JDBC URL of the database {@code app} on {@code nodes}, with the client certificate of the first. */
    static String url(List<AgentNode> nodes) {
        AgentNode first = nodes.get(0);
        String hosts = nodes.stream().map(node -> node.address() + ":2379").collect(Collectors.joining(","));
        return "jdbc:quorlite://" + hosts + "/app?create=false&cacert=" + first.pki("ca.crt") + "&cert="
                + first.pki("client.crt") + "&key=" + first.pki("client.key");
    }

    private void run() {
        try {
            int n = 0;
            while (n < INSERTS_MAX && pause()) {
                boolean sent = false;
                try (Connection connection = limited(driver.connect(url(nodes)));
                        Statement statement = connection.createStatement()) {
                    do {
                        sent = true;
                        statement.executeUpdate("INSERT INTO inserted VALUES (" + ++n + ", hex(randomblob(100)))");
                        acknowledged.add(n);
                    } while (n < INSERTS_MAX && pause());
                } catch (SQLException e) {
                    String state = String.valueOf(e.getSQLState());
                    if (!state.equals(OUTCOME_UNKNOWN) && !NOT_COMMITTED.contains(state)) {
                        throw e;
                    }
                    if (!sent) {
                        n++; // a failed connection counts towards the limit too
                    } else if (state.equals(OUTCOME_UNKNOWN)) {
                        unknown.add(n);
                    }
                }
            }
        } catch (SQLException | InterruptedException | ReflectiveOperationException | RuntimeException e) {
            failure = e;
        }
    }

    /** Waits between two calls, and returns whether to continue. */
    private boolean pause() throws InterruptedException {
        return !stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Waits until an insert that began after this call has been acknowledged. */
    void awaitProgress() {
        int goal = acknowledged.size() + 2;
        await("acknowledged SQL inserts", () -> acknowledged.size() >= goal || failure != null);
        requireNoFailure();
    }

    private void requireNoFailure() {
        if (failure != null) {
            throw new AssertionError("an insert failed with an error that a client would not retry", failure);
        }
    }

    /**
     * Stops the load, and checks that all nodes have the same rows: every acknowledged insert once, and no insert that
     * was reported as failed.
     */
    void judge(List<AgentNode> all) throws SQLException, InterruptedException, IOException {
        close();
        assertThat(thread.isAlive()).as("the load is still running").isFalse();
        requireNoFailure();
        Map<Integer, String> expected = rows(all.get(0));
        checkOutcomes(expected.keySet());
        for (AgentNode node : all.subList(1, all.size())) {
            checkEqual(node, rows(node), expected);
        }
    }

    @SafetyVerdict
    private void checkOutcomes(Set<Integer> stored) {
        assertThat(stored).as("the acknowledged inserts").containsAll(acknowledged);
        assertThat(stored.stream().filter(n -> !acknowledged.contains(n) && !unknown.contains(n)))
                .as("rows of inserts that were reported as failed")
                .isEmpty();
    }

    @SafetyVerdict
    private static void checkEqual(AgentNode node, Map<Integer, String> actual, Map<Integer, String> expected) {
        assertThat(actual).as(node.name()).isEqualTo(expected);
    }

    /** Returns the rows by number. A node runs a query on its own replica. */
    @SafetyVerdict
    private static Map<Integer, String> rows(AgentNode node) throws SQLException {
        Map<Integer, String> rows = new TreeMap<>();
        try (Connection connection = connect(List.of(node));
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT n, rowid || ' ' || noise FROM inserted")) {
            while (row.next()) {
                assertThat(rows.put(row.getInt(1), row.getString(2)))
                        .as("a second row of insert %d on %s", row.getInt(1), node.name())
                        .isNull();
            }
        }
        return rows;
    }

    @Override
    public void close() throws InterruptedException, IOException {
        stopped.countDown();
        thread.join(2L * CALL_MILLIS_MAX);
        driver.close();
    }
}
