package io.quorlite.faults.run;

import io.quorlite.faults.TaskGroup;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.jdbc.ChangeListener;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.Transaction;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cache of many small tables for each node, refreshed only on change notifications and with stale reads. After
 * the writes have stopped, every cache must equal the database. Each table's last notification decides, so a node that
 * drops even a few is caught.
 */
final class NotifiedCaches implements AutoCloseable {
    private static final String NAME = "notifications";
    private static final List<String> TABLES =
            IntStream.range(0, 24).mapToObj(number -> "t" + number).toList();

    private final List<Cache> caches = new ArrayList<>();
    private final Random random;

    NotifiedCaches(FaultCluster cluster, Random random) throws IOException {
        this.random = random;
        try {
            for (int node = 0; node < cluster.size(); node++) {
                caches.add(
                        new Cache(QuorliteDataSource.forUrl(cluster.client(node).databaseUrl("cached"))));
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    void startIn(TaskGroup clients) {
        clients.start(
                "cache-writer",
                100,
                () -> caches.get(random.nextInt(caches.size())).write(TABLES.get(random.nextInt(TABLES.size()))));
        caches.forEach(cache -> clients.start("cache", 100, cache::refresh));
    }

    /** Compares the caches of {@code nodes} with the database. Call it after the tasks have stopped. */
    Verdict verdict(List<Integer> nodes, long seconds) throws InterruptedException {
        for (long start = System.nanoTime(); ; TimeUnit.MILLISECONDS.sleep(200)) {
            Findings findings = new Findings(NAME);
            nodes.forEach(node -> caches.get(node).compare(FaultCluster.name(node), findings));
            Verdict verdict = findings.verdict(nodes.size() + " caches of " + TABLES.size() + " tables");
            if (verdict.isValid() || System.nanoTime() - start > TimeUnit.SECONDS.toNanos(seconds)) {
                return verdict;
            }
        }
    }

    @Override
    public void close() {
        for (Cache cache : caches) {
            cache.listener.close();
            cache.reader.close();
            cache.writer.close();
        }
    }

    /** A connection that is opened again after an error. Used by one thread at a time. */
    private static final class Client {
        private final QuorliteDataSource database;
        private @Nullable Connection connection;

        Client(QuorliteDataSource database) {
            this.database = database;
        }

        /** Runs SQL, and returns its first value, or 0 if it has no rows. */
        long run(String sql) throws SQLException {
            if (connection == null) {
                connection = database.getConnection();
            }
            try (Statement statement = connection.createStatement()) {
                return statement.execute(sql) && statement.getResultSet().next()
                        ? statement.getResultSet().getLong(1)
                        : 0;
            } catch (SQLException e) {
                close();
                throw e;
            }
        }

        void close() {
            try (Connection closing = connection) {
                connection = null;
            } catch (SQLException e) {
                // the connection was broken
            }
        }
    }

    private static final class Cache {
        final ChangeListener listener;
        final Client reader;
        final Client writer;
        final Map<String, Long> rows = new TreeMap<>();
        boolean created;

        Cache(QuorliteDataSource database) {
            listener = database.listen();
            reader = new Client(database.reading(Transaction.ReadLevel.STALE));
            writer = new Client(database);
        }

        private void create() throws SQLException {
            if (!created) {
                writer.run(TABLES.stream()
                        .map(table -> "CREATE TABLE IF NOT EXISTS " + table + "(x)")
                        .collect(Collectors.joining(";")));
                created = true;
            }
        }

        void write(String table) {
            try {
                create();
                writer.run("INSERT INTO " + table + " VALUES (1)");
            } catch (SQLException e) {
                // any outcome is valid during a fault
            }
        }

        void refresh() {
            try {
                ChangeNotification change = listener.next(Duration.ofMillis(200));
                if (change != null) {
                    rows.keySet().removeIf(change::affects);
                }
                for (String table : TABLES) {
                    if (!rows.containsKey(table)) {
                        rows.put(table, reader.run("SELECT count(*) FROM " + table));
                    }
                }
            } catch (SQLException e) {
                // the next call reconnects, and reads the tables that are still missing
            }
        }

        void compare(String node, Findings findings) {
            try {
                create();
                refresh();
                for (String table : TABLES) {
                    Long stored = writer.run("SELECT count(*) FROM " + table);
                    if (!stored.equals(rows.get(table))) {
                        findings.add("the cache of " + node + " has " + rows.get(table) + " rows of " + table
                                + " instead of " + stored);
                    }
                }
            } catch (SQLException e) {
                findings.undecided(node + " is not readable: " + e.getMessage());
            }
        }
    }
}
