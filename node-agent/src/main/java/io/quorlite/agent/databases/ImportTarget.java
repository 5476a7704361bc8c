package io.quorlite.agent.databases;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.agent.shell.SqlErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The cluster database into which {@code sql import} writes. Statements are retried after connection errors and
 * rollbacks. If an attempt's outcome was unknown and the retry fails with an error such as "already exists", the
 * earlier attempt must have committed, because no other client writes to this database. Not thread-safe.
 */
final class ImportTarget implements AutoCloseable {
    /** How long statements are retried, for example while the cluster has no leader. */
    private static final long RETRY_TIMEOUT_SECONDS = 60;

    private static final long PAUSE_MILLIS = 200;
    private static final String OUTCOME_UNKNOWN = "08007";

    private final DataSource database;
    private @Nullable Connection connection;

    ImportTarget(DataSource database) {
        this.database = database;
    }

    /** An atomic operation on the database. */
    private interface Step {
        void run(Connection connection) throws SQLException;
    }

    /**
     * Executes a statement, retrying after transient errors. The statement must be idempotent, or be a CREATE, whose
     * "already exists" error on a retry shows that an earlier attempt committed.
     */
    void execute(String sql) throws SQLException {
        run(sql, "already exists");
    }

    /**
     * Executes a script that moves rows out of staging tables and then drops those tables, retrying after transient
     * errors. A "no such table" error on a retry shows that an earlier attempt committed.
     */
    void executeAndDropSources(String sql) throws SQLException {
        run(sql, "no such table");
    }

    private void run(String sql, String alreadyCommitted) throws SQLException {
        withRetries(
                target -> {
                    try (Statement statement = target.createStatement()) {
                        statement.execute(sql);
                    }
                },
                failure -> String.valueOf(failure.getMessage()).contains(alreadyCommitted));
    }

    /**
     * Inserts a batch of rows, retrying after transient errors. Each row must have a unique key, so that a constraint
     * violation on a retry shows that an earlier attempt committed.
     */
    void insert(String sql, List<@Nullable Object[]> rows) throws SQLException {
        withRetries(
                target -> {
                    try (PreparedStatement insert = target.prepareStatement(sql)) {
                        for (@Nullable Object[] row : rows) {
                            for (int i = 0; i < row.length; i++) {
                                insert.setObject(i + 1, row[i]);
                            }
                            insert.addBatch();
                        }
                        insert.executeBatch();
                    }
                },
                failure -> String.valueOf(failure.getSQLState()).startsWith("23"));
    }

    private interface ErrorMatcher {
        boolean matches(SQLException failure);
    }

    /**
     * Runs a database operation, retrying after connection errors and rollbacks for up to 60 seconds.
     *
     * @param alreadyCommitted recognizes the error that the operation raises if an earlier attempt has already committed
     */
    private void withRetries(Step step, ErrorMatcher alreadyCommitted) throws SQLException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_TIMEOUT_SECONDS);
        boolean outcomeUnknown = false;
        while (true) {
            try {
                step.run(connection());
                return;
            } catch (SQLException e) {
                if (outcomeUnknown && alreadyCommitted.matches(e)) {
                    return;
                }
                String state = String.valueOf(e.getSQLState());
                if (!state.startsWith("08") && !state.startsWith("40") || System.nanoTime() > end) {
                    throw e;
                }
                outcomeUnknown |= state.equals(OUTCOME_UNKNOWN);
                if (state.startsWith("08")) {
                    close();
                }
                pause();
            }
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AgentException(ExitCode.INTERRUPTED, "interrupted");
        }
    }

    Connection connection() throws SQLException {
        Connection open = connection;
        if (open == null || open.isClosed()) {
            open = database.getConnection();
            connection = open;
        }
        return open;
    }

    /** Runs a query and returns the first column of the first row, or null if there is no row. */
    @Nullable String text(String sql) throws SQLException {
        try (Statement statement = connection().createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : null;
        }
    }

    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.close();
            } catch (SQLException e) {
                throw SqlErrors.of(e);
            }
        }
    }
}
