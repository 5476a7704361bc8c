package io.quorlite.testkit.sql;

import static io.quorlite.testkit.sql.Statements.rows;
import static io.quorlite.testkit.sql.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the same concurrent transactions, with pauses, on sqlite-jdbc with a busy timeout and on a cluster. The same
 * transactions must commit, without retries, and leave the same data.
 */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class ConcurrentWritersTest {
    private static final int CLIENTS = 4;
    private static final int TRANSACTIONS = 6;

    /** Pauses around the limits at which a transaction leaves its commit group. */
    private static final int[] PAUSES_MILLIS = {0, 0, 0, 1, 5, 150};

    private static final String[] SCHEMA = {
        "CREATE TABLE orders(id INTEGER PRIMARY KEY, name TEXT UNIQUE)",
        "CREATE TABLE line(orders INTEGER REFERENCES orders, name TEXT, amount INTEGER CHECK (amount > 0))",
        "CREATE TABLE counter(n INTEGER)",
        "INSERT INTO counter VALUES (0)"
    };

    /** A query whose result does not depend on the order of the transactions. */
    private static final String CONTENT =
            "SELECT orders.name, line.name, (SELECT n FROM counter), (SELECT max(id) FROM orders)"
                    + " FROM orders LEFT JOIN line ON line.orders = orders.id ORDER BY 1, 2";

    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    @TempDir
    Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    private interface Database {
        Connection connect(int client) throws SQLException;
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    static long[] seeds() {
        return Seeds.take(10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void commitsTheSameTransactionsAsSqlite(long seed) throws Exception {
        String url =
                "jdbc:sqlite:" + directory.resolve("plain.db") + "?busy_timeout=60000&foreign_keys=on&journal_mode=wal";
        Future<List<String>> expected =
                threads.submit(() -> runWorkload(client -> DriverManager.getConnection(url), seed));

        List<String> actual = runWorkload(
                client -> cluster.members()
                        .get(client % cluster.members().size())
                        .store()
                        .databases()
                        .dataSource("writers" + seed)
                        .getConnection(),
                seed);

        assertThat(actual).isEqualTo(expected.get()).anyMatch(outcome -> outcome.endsWith("committed"));
    }

    /** Returns the outcome of each transaction, followed by the final content of the database. */
    private List<String> runWorkload(Database database, long seed) throws Exception {
        try (Connection connection = database.connect(0)) {
            run(connection, SCHEMA);
            List<Future<List<String>>> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                clients.add(threads.submit(() -> runClient(database, client, new Random(seed * CLIENTS + client))));
            }
            List<String> outcomes = new ArrayList<>();
            for (Future<List<String>> client : clients) {
                outcomes.addAll(client.get());
            }
            outcomes.addAll(rows(connection, CONTENT));
            return outcomes;
        }
    }

    private static List<String> runClient(Database database, int client, Random random) throws Exception {
        List<String> outcomes = new ArrayList<>();
        try (Connection connection = database.connect(client)) {
            for (int i = 0; i < TRANSACTIONS; i++) {
                String name = "order-" + client + "-" + i;
                Random choices = new Random(random.nextLong());
                try {
                    outcomes.add(name + " " + runTransaction(connection, name, choices));
                } catch (SQLException e) {
                    outcomes.add(name + " failed with " + (e.getErrorCode() & 0xff));
                    rollBackIfOpen(connection);
                }
            }
        }
        return outcomes;
    }

    private static void rollBackIfOpen(Connection connection) {
        try {
            run(connection, "ROLLBACK");
        } catch (SQLException e) {
            assertThat(e.getMessage()).contains("no transaction is active");
        }
    }

    /**
     * Runs a transaction that takes the write lock before it reads, so that its outcome in SQLite does not depend on
     * timing.
     */
    private static String runTransaction(Connection connection, String name, Random random) throws Exception {
        boolean immediate = random.nextInt(4) == 0;
        run(connection, immediate ? "BEGIN IMMEDIATE" : "BEGIN");
        if (immediate) {
            incrementInClient(connection, random);
        }
        long id = insertOrder(connection, name);
        String insertLine = "INSERT INTO line VALUES (" + id + ", '" + name + "', ";
        for (int steps = random.nextInt(3); steps > 0; steps--) {
            pause(random);
            switch (random.nextInt(6)) {
                case 0 -> incrementInClient(connection, random);
                case 1 -> run(connection, "UPDATE counter SET n = n + 1 RETURNING n");
                case 2 -> run(connection, "PRAGMA defer_foreign_keys = ON");
                case 3 -> run(connection, "SAVEPOINT s", insertLine + "1)", "ROLLBACK TO s");
                case 4 -> run(connection, "INSERT OR IGNORE INTO orders(name) VALUES ('" + name + "')");
                default -> run(connection, insertLine + random.nextInt(2) + ")"); // 0 violates the CHECK
            }
        }
        run(connection, insertLine + "1)");
        pause(random);
        boolean commits = random.nextInt(8) > 0;
        run(connection, commits ? "COMMIT" : "ROLLBACK");
        return commits ? "committed" : "rolled back";
    }

    private static void incrementInClient(Connection connection, Random random) throws Exception {
        long n = Long.parseLong(rows(connection, "SELECT n FROM counter").get(0));
        pause(random);
        run(connection, "UPDATE counter SET n = " + (n + 1));
    }

    private static long insertOrder(Connection connection, String name) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO orders(name) VALUES (?)", Statement.RETURN_GENERATED_KEYS)) {
            insert.setString(1, name);
            insert.executeUpdate();
            try (ResultSet keys = insert.getGeneratedKeys()) {
                assertThat(keys.next()).isTrue();
                return keys.getLong(1);
            }
        }
    }

    private static void pause(Random random) throws InterruptedException {
        Thread.sleep(PAUSES_MILLIS[random.nextInt(PAUSES_MILLIS.length)]);
    }
}
