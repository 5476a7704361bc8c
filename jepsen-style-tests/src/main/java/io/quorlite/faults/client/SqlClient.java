package io.quorlite.faults.client;

import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC connections of a {@link Worker} (a simulated client) to one database, one for each node. As in an
 * application, a connection is opened on demand, reused after a serialization conflict, and closed after any other
 * failure. A commit that fails with SQLState 08007 has an unknown outcome. A commit that fails with any other state,
 * including 08001 for a lost connection, must not have taken effect. Not thread-safe.
 */
public final class SqlClient implements AutoCloseable {
    private static final String CONFLICT = "40001";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final String TRANSACTION_MODE = "transactionMode";
    private static final int TRIES_MAX = 50;

    /** The JDBC calls that make up one workload operation. They return the response that is recorded in the history. */
    public interface Work {
        Response on(Connection connection) throws SQLException;
    }

    /**
     * The JDBC calls of an operation that commits nothing. They pass what the client has learned so far to
     * {@code seen}.
     */
    public interface Observation {
        void on(Connection connection, Consumer<Response> seen) throws SQLException;
    }

    private final Worker worker;
    private final String database;
    private final Map<Integer, Connection> connections = new HashMap<>();

    SqlClient(Worker worker, String database) {
        this.worker = worker;
        this.database = database;
    }

    /** Creates the database if necessary and runs the statements, with retries. The statements must be idempotent. */
    public void setUp(List<String> statements) throws InterruptedException {
        SQLException last = null;
        for (int i = 0; i < TRIES_MAX; i++) {
            try {
                Connection open = connected(false);
                try (Statement statement = open.createStatement()) {
                    for (String sql : statements) {
                        statement.execute(sql);
                    }
                }
                open.commit();
                return;
            } catch (SQLException e) {
                last = e;
                handleFailure(e);
            }
        }
        throw new IllegalStateException("cannot set up the SQL database after " + TRIES_MAX + " attempts", last);
    }

    /**
     * Runs {@code work} in a transaction, commits, and records the outcome of {@code request} in the history. Returns
     * the response, or null if the commit was not acknowledged.
     */
    public @Nullable Response transact(WorkloadRequest request, Work work) throws InterruptedException {
        worker.beginRateLimited(request);
        Connection open;
        Response response;
        try {
            open = connected(false);
            response = work.on(open);
        } catch (SQLException e) {
            worker.fail(
                    "not committed: " + describe(e)); // no commit was requested, so it has failed whatever the SQLState
            handleFailure(e);
            return null;
        }
        try {
            open.commit();
        } catch (SQLException e) {
            if (OUTCOME_UNKNOWN.equals(e.getSQLState())) {
                worker.markUnknown("commit: " + describe(e));
            } else {
                worker.fail("commit: " + describe(e));
            }
            handleFailure(e);
            return null;
        }
        worker.succeed(response);
        return response;
    }

    /**
     * Runs the read-only {@code work} in auto-commit mode, and records the outcome of {@code request} in the history.
     * Returns the response, or null if the read failed.
     */
    public @Nullable Response read(WorkloadRequest request, Work work) throws InterruptedException {
        worker.beginRateLimited(request);
        Response response;
        try {
            response = work.on(connected(true));
        } catch (SQLException e) {
            worker.fail(describe(e));
            handleFailure(e);
            return null;
        }
        worker.succeed(response);
        return response;
    }

    /**
     * Runs the read-only {@code work} in an immediate transaction, rolls back, and records the outcome of
     * {@code request} in the history. A successful rollback promises that the reads were current. Returns the response,
     * or null if the work or the rollback failed.
     */
    public @Nullable Response readAndRollBack(WorkloadRequest request, Work work) throws InterruptedException {
        return read(request, open -> {
            beginImmediate(open);
            Response response = work.on(open);
            open.rollback();
            return response;
        });
    }

    /**
     * Makes the next statement of a connection in auto-commit mode begin a transaction that takes the write lock. The
     * mode lasts until the end of the operation.
     */
    public static void beginImmediate(Connection open) throws SQLException {
        open.setClientInfo(TRANSACTION_MODE, "immediate");
        open.setAutoCommit(false);
    }

    /**
     * Runs {@code observation}, which starts in auto-commit mode, and records the last response that it has seen, even
     * if it fails afterwards: an application acts on rows and errors before its transaction ends. Does not wait for the
     * rate limit, because the timing matters.
     */
    public void observe(WorkloadRequest request, Observation observation) throws InterruptedException {
        worker.begin(request);
        List<Response> seen = new ArrayList<>();
        SQLException failure = null;
        try {
            observation.on(connected(true), seen::add);
        } catch (SQLException e) {
            failure = e;
        }
        if (seen.isEmpty()) {
            worker.fail(failure == null ? "nothing was observed" : describe(failure));
        } else {
            worker.succeed(seen.get(seen.size() - 1));
        }
        if (failure != null) {
            handleFailure(failure);
        }
    }

    /** Retries a {@link #read} on the worker's current node until it succeeds or the attempts run out. */
    public void readOnCurrentNode(WorkloadRequest request, Work work) throws InterruptedException {
        int here = worker.node();
        for (int i = 0; i < TRIES_MAX && read(request, work) == null; i++) {
            worker.goTo(here);
        }
    }

    private Connection connected(boolean autoCommit) throws SQLException {
        Connection open = connections.get(worker.node());
        if (open == null) {
            open = DriverManager.getConnection(worker.databaseUrl(database));
            connections.put(worker.node(), open);
        }
        if ("immediate".equals(open.getClientInfo(TRANSACTION_MODE))) {
            open.setClientInfo(TRANSACTION_MODE, "deferred");
        }
        open.setAutoCommit(autoCommit);
        return open;
    }

    private void handleFailure(SQLException failure) throws InterruptedException {
        if (!CONFLICT.equals(failure.getSQLState()) || !tryRollback()) {
            close(connections.remove(worker.node()));
            worker.switchNode();
        }
    }

    private boolean tryRollback() {
        try {
            Connection open = connections.get(worker.node());
            if (open != null) {
                open.rollback();
            }
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private static String describe(SQLException e) {
        return e.getSQLState() + " " + e.getMessage();
    }

    @Override
    public void close() {
        connections.values().forEach(SqlClient::close);
        connections.clear();
    }

    private static void close(@Nullable Connection open) {
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                // the connection was broken and is discarded anyway
            }
        }
    }
}
