package io.quorlite.faults.workload;

import io.quorlite.faults.client.SqlClient;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import io.quorlite.faults.history.WorkloadRequest.Probe;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an SQL workload and adds orders in a second database, to record what clients see besides their commits:
 * generated keys, constraint errors, and the rows of transactions that roll back. The two races that matter are too
 * narrow for random operations, so this load arranges them.
 */
final class WithOrders implements Load {
    private static final String INSERT = "INSERT INTO orders (name) VALUES (?)";
    private static final String UNIQUE_VIOLATION = "23505";
    private static final String NOT_NULL_VIOLATION = "23502";
    private static final int STEPS_PER_ORDER = 6;

    /** The longest pause between an insert and its commit. A probe queues for the write lock meanwhile. */
    private static final int PAUSE_MILLIS_MAX = 20;

    /**
     * The time without an acknowledged order after which the leader may have changed. It is the nodes' election
     * timeout.
     */
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Load sql;
    private final Unique unique = new Unique();
    private final StandbyProbers standby = new StandbyProbers();
    private final AtomicLong acknowledgedNanos = new AtomicLong();
    private volatile String latest = ""; // the name of an order that was acknowledged recently

    WithOrders(Load sql) {
        this.sql = sql;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        sql.setUp(worker);
        worker.orders()
                .setUp(List.of("CREATE TABLE IF NOT EXISTS orders"
                        + " (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, probes INTEGER NOT NULL DEFAULT 0)"));
        // Probe on the healthy cluster, which opens the standby connections.
        standby.create(worker);
        acknowledgedNanos.set(System.nanoTime() - GAP_NANOS);
        commitOrder(worker, unique.value(), () -> {});
        standby.await();
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        if (worker.random().nextInt(STEPS_PER_ORDER) == 0) {
            probeDuringCommit(worker);
        } else {
            sql.step(worker);
        }
    }

    /**
     * Inserts an order, and probes for it between the insert and the commit. The probe then runs in the order's commit
     * group, which a fault may keep from committing.
     */
    private void probeDuringCommit(Worker worker) throws InterruptedException {
        String name = unique.value();
        Worker prober = worker.companion();
        prober.goTo(worker.node());
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(1 + worker.random().nextInt(PAUSE_MILLIS_MAX));
        FutureTask<@Nullable Void> probe = new FutureTask<>(() -> {
            probe(prober, name, anyProbe(prober));
            return null;
        });
        Thread probing = new Thread(probe, "order-probe");
        probing.setDaemon(true);
        commitOrder(worker, name, () -> {
            probing.start();
            LockSupport.parkNanos(pauseNanos);
        });
        if (probing.getState() != Thread.State.NEW) {
            try {
                probe.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("the probe for order " + name + " failed", e);
            }
        }
    }

    /**
     * Inserts an order and commits. After the first acknowledgement that follows a gap, all standby clients probe for
     * the order. A paused leader that has been deposed thus finds several probes waiting when it resumes.
     */
    private void commitOrder(Worker worker, String name, Runnable beforeCommit) throws InterruptedException {
        Response acknowledged = worker.orders().transact(new WorkloadRequest.OrderInsert(name), connection -> {
            Response inserted = insert(connection, name);
            beforeCommit.run();
            return inserted;
        });
        if (acknowledged != null) {
            latest = name;
            long nowNanos = System.nanoTime();
            if (nowNanos - acknowledgedNanos.getAndSet(nowNanos) >= GAP_NANOS) {
                standby.startAll(prober -> probe(prober, name, anyProbe(prober)));
            }
        }
    }

    /** Keeps the standby connections open, and commits an order even while all other workers wait for a paused node. */
    @Override
    public void operate(Worker worker, Watches watching) throws InterruptedException {
        commitOrder(worker, unique.value(), () -> {});
        standby.startNext(prober -> probe(prober, latest, anyProbe(prober)));
    }

    @Override
    public void settle(Worker worker, Watches watching) throws InterruptedException {
        standby.await();
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        int here = worker.node();
        sql.finalReads(worker);
        worker.goTo(here);
        worker.orders().readOnCurrentNode(new WorkloadRequest.OrdersRead(), WithOrders::readAll);
    }

    private static Probe anyProbe(Worker worker) {
        return Probe.values()[worker.random().nextInt(Probe.values().length)];
    }

    private static Response insert(Connection connection, String name) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT, Statement.RETURN_GENERATED_KEYS)) {
            insert.setString(1, name);
            insert.executeUpdate();
            try (ResultSet keys = insert.getGeneratedKeys()) {
                if (!keys.next()) {
                    throw new IllegalStateException("the insert of order " + name + " returned no generated key");
                }
                return new Response.OrderFound(keys.getLong(1));
            }
        }
    }

    private static void probe(Worker worker, String name, Probe probe) throws InterruptedException {
        worker.orders().observe(new WorkloadRequest.OrderProbe(name, probe), (connection, seen) -> {
            switch (probe) {
                case SELECT -> {
                    SqlClient.beginImmediate(connection);
                    query(connection, "SELECT id FROM orders WHERE name = ?", name, seen);
                }
                case RETURNING -> {
                    connection.setAutoCommit(false);
                    query(connection, "UPDATE orders SET probes = probes + 1 WHERE name = ? RETURNING id", name, seen);
                }
                case INSERT -> insertDuplicate(connection, name, seen);
                case BATCH -> failBatch(connection, name, seen);
            }
        });
    }

    /**
     * Runs a query and rolls back. A row counts at once; the lack of a row counts only after the rollback has confirmed
     * that the read was current.
     */
    private static void query(Connection connection, String sql, String name, Consumer<Response> seen)
            throws SQLException {
        boolean found;
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setString(1, name);
            try (ResultSet row = query.executeQuery()) {
                found = row.next();
                if (found) {
                    seen.accept(new Response.OrderFound(row.getLong(1)));
                }
            }
        }
        connection.rollback();
        if (!found) {
            seen.accept(new Response.OrderMissing());
        }
    }

    /**
     * Inserts the name and rolls back. A successful insert proves nothing, because its update count is provisional
     * until a commit.
     */
    private static void insertDuplicate(Connection connection, String name, Consumer<Response> seen)
            throws SQLException {
        connection.setAutoCommit(false);
        try {
            insert(connection, name);
        } catch (SQLException e) {
            if (!UNIQUE_VIOLATION.equals(e.getSQLState())) {
                throw e;
            }
            seen.accept(new Response.OrderFound(null));
        }
        connection.rollback();
    }

    private static void failBatch(Connection connection, String name, Consumer<Response> seen) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            insert.setString(1, name);
            insert.addBatch();
            insert.setString(1, null);
            insert.addBatch();
            insert.executeBatch();
        } catch (SQLException e) {
            if (UNIQUE_VIOLATION.equals(e.getSQLState())) {
                seen.accept(new Response.OrderFound(null));
            } else if (NOT_NULL_VIOLATION.equals(e.getSQLState())) {
                seen.accept(new Response.OrderMissing());
            } else {
                throw e;
            }
            return;
        }
        throw new IllegalStateException("a batch stored NULL in a NOT NULL column");
    }

    private static Response readAll(Connection connection) throws SQLException {
        SortedMap<String, Long> keys = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, id FROM orders")) {
            while (rows.next()) {
                keys.put(rows.getString(1), rows.getLong(2));
            }
        }
        return new Response.Orders(keys);
    }
}
