package io.quorlite.faults.client;

import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC connection of a {@link Worker} (a simulated client) to its current node. As in an application, the
 * connection is opened on demand, reused after a serialization conflict, and closed after any other failure. A commit
 * that fails with SQLState 08007 has an unknown outcome. A commit that fails with any other state, including 08001 for
 * a lost connection, must not have taken effect. Not thread-safe.
 */
public final class SqlClient implements AutoCloseable {
    private static final String DATABASE = "faults";
    private static final String CONFLICT = "40001";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final int TRIES_MAX = 50;

    /** The JDBC calls that make up one workload operation. They return the response that is recorded in the history. */
    public interface Work {
        Response on(Connection connection) throws SQLException;
    }

    private final Worker worker;
    private @Nullable Connection connection;
    private int connectedTo;

    SqlClient(Worker worker) {
        this.worker = worker;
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

    /** Retries a {@link #read} on the worker's current node until it succeeds or the attempts run out. */
    public void readOnCurrentNode(WorkloadRequest request, Work work) throws InterruptedException {
        int here = worker.node();
        for (int i = 0; i < TRIES_MAX && read(request, work) == null; i++) {
            worker.goTo(here);
        }
    }

    private Connection connected(boolean autoCommit) throws SQLException {
        if (connection != null && connectedTo != worker.node()) {
            close();
        }
        Connection open = connection;
        if (open == null) {
            connectedTo = worker.node();
            open = DriverManager.getConnection(worker.databaseUrl(DATABASE));
            connection = open;
        }
        open.setAutoCommit(autoCommit);
        return open;
    }

    private void handleFailure(SQLException failure) throws InterruptedException {
        if (!CONFLICT.equals(failure.getSQLState()) || !tryRollback()) {
            close();
            worker.switchNode();
        }
    }

    private boolean tryRollback() {
        try {
            if (connection != null) {
                connection.rollback();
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
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                // the connection was broken and is discarded anyway
            }
        }
    }
}
