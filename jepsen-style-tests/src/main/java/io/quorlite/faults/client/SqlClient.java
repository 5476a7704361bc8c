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
 * A worker's connection to an SQL database at its node, used as an application does: opened when it is needed, kept after a
 * conflict, given up after any other failure. The SQLState decides an operation's outcome: a commit that fails with 08007 is
 * unknown, and one that fails with any other state, including 08001 for a lost connection, must not have taken effect. Used by one thread.
 */
public final class SqlClient implements AutoCloseable {
    private static final String DATABASE = "faults";
    private static final String CONFLICT = "40001";
    private static final String OUTCOME_UNKNOWN = "08007";
    private static final int TRIES_MAX = 50;

    /** What an operation asks, and its answer. */
    public interface Work {
        Response on(Connection connection) throws SQLException;
    }

    private final Worker worker;
    private @Nullable Connection connection;
    private int connectedTo;

    SqlClient(Worker worker) {
        this.worker = worker;
    }

    /** Has the database and what these statements make; they do no harm when they are repeated. */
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
                leave(e);
            }
        }
        throw new IllegalStateException("no database after " + TRIES_MAX + " tries", last);
    }

    /** An operation that is a transaction: {@code work} within it, and the commit. Null where it was not acknowledged. */
    public @Nullable Response transact(WorkloadRequest request, Work work) throws InterruptedException {
        worker.beginAtTurn(request);
        Connection open;
        Response response;
        try {
            open = connected(false);
            response = work.on(open);
        } catch (SQLException e) {
            worker.fail("not committed: " + told(e)); // nobody asked for it to be kept, whatever the SQLState
            leave(e);
            return null;
        }
        try {
            open.commit();
        } catch (SQLException e) {
            if (OUTCOME_UNKNOWN.equals(e.getSQLState())) {
                worker.lose("commit: " + told(e));
            } else {
                worker.fail("commit: " + told(e));
            }
            leave(e);
            return null;
        }
        worker.succeed(response);
        return response;
    }

    /** An operation that is a single statement, which reads, outside of transactions; null where it had no answer. */
    public @Nullable Response read(WorkloadRequest request, Work work) throws InterruptedException {
        worker.beginAtTurn(request);
        Response response;
        try {
            response = work.on(connected(true));
        } catch (SQLException e) {
            worker.fail(told(e));
            leave(e);
            return null;
        }
        worker.succeed(response);
        return response;
    }

    /** The same at this node and no other, which may need a moment. */
    public void readHere(WorkloadRequest request, Work work) throws InterruptedException {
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

    private void leave(SQLException failure) throws InterruptedException {
        if (!CONFLICT.equals(failure.getSQLState()) || !isUndone()) {
            close();
            worker.moveOn();
        }
    }

    private boolean isUndone() {
        try {
            if (connection != null) {
                connection.rollback();
            }
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private static String told(SQLException e) {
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
                // it was broken, and is no longer used
            }
        }
    }
}
