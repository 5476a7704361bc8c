package io.quorlite.agent.databases;

import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.sql.SqlErrors;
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
 * The database being imported into. Statements are retried after connection errors and rollbacks. Since no other client
 * writes to the database, a retry can tell from its error that an attempt with an unknown outcome had committed. Not
 * thread-safe.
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
     * Runs a statement that is idempotent, or that creates an object and so fails with "already exists" if repeated.
     */
    void execute(String sql) throws SQLException {
        run(sql, "already exists");
    }

    /** Runs a script that drops its own source tables, and so fails with "no such table" if repeated. */
    void executeAndDropSources(String sql) throws SQLException {
        run(sql, "no such table");
    }

    private void run(String sql, String done) throws SQLException {
        withRetries(
                target -> {
                    try (Statement statement = target.createStatement()) {
                        statement.execute(sql);
                    }
                },
                failure -> String.valueOf(failure.getMessage()).contains(done));
    }

    /**
     * Inserts a batch of rows. Each row must have a unique key, so that a repeated insert fails with a constraint
     * violation.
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
     * Runs a step with retries.
     *
     * @param done recognizes the error that the step raises if an earlier attempt has already committed
     */
    private void withRetries(Step step, ErrorMatcher done) throws SQLException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_TIMEOUT_SECONDS);
        boolean doubtful = false;
        while (true) {
            try {
                step.run(connection());
                return;
            } catch (SQLException e) {
                if (doubtful && done.matches(e)) {
                    return;
                }
                String state = String.valueOf(e.getSQLState());
                if (!state.startsWith("08") && !state.startsWith("40") || System.nanoTime() > end) {
                    throw e;
                }
                doubtful |= state.equals(OUTCOME_UNKNOWN);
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
