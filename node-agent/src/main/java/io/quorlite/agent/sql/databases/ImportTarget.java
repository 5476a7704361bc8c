package io.quorlite.agent.sql.databases;

import io.quorlite.agent.sql.databases.Transfer.Progress;
import io.quorlite.agent.sql.shell.SqlErrors;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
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

    /**
     * The size of an upload chunk. A chunk fits into a gRPC message even if the node has the lowest
     * {@code requests.maxBytes}.
     */
    private static final int CHUNK_BYTES = 512 << 10;

    /**
     * The number of times that an interrupted upload restarts the retry timeout. A single attempt can take longer than
     * that timeout.
     */
    private static final int TIMEOUT_RESTARTS_MAX = 10;

    private final DataSource database;
    private @Nullable Connection connection;
    private boolean progressed; // whether the current attempt has uploaded a chunk

    ImportTarget(DataSource database) {
        this.database = database;
    }

    /** An atomic operation on the database. */
    private interface Step {
        void run(Connection connection) throws SQLException;
    }

    private static boolean isTransient(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("08") || state.startsWith("40");
    }

    /** Returns whether a retry could crash or hang another member. */
    private static boolean isSuspect(SQLException failure) {
        return String.valueOf(failure.getMessage()).contains(RequestEffects.SUSPICION);
    }

    /**
     * Replaces the empty database with a file, atomically. After a transient error the upload restarts from the first
     * byte, because a new leader has none of the earlier chunks.
     */
    void upload(Path file, Progress progress) throws SQLException, IOException {
        long total = Files.size(file);
        withRetries(
                target -> {
                    // Fail with "not empty" before uploading again if the previous attempt has already committed. If
                    // that attempt commits only later, the leader rejects this one with the same message.
                    if (text("SELECT name FROM sqlite_schema LIMIT 1") != null) {
                        throw new SQLException("cannot import into a database that is not empty");
                    }
                    send(target, file, total, progress);
                    finish(target, ImportStatements.FINISH, total, progress);
                },
                failure -> String.valueOf(failure.getMessage()).contains("database that is not empty"));
    }

    /** Replaces the database with a file, atomically, whatever the database contains. Retries like {@link #upload}. */
    void replace(Path file, Progress progress) throws SQLException, IOException {
        long total = Files.size(file);
        withRetries(
                target -> {
                    send(target, file, total, progress);
                    finish(target, ImportStatements.REPLACE, total, progress);
                },
                failure -> false);
    }

    private static void finish(Connection target, String sql, long total, Progress progress) throws SQLException {
        try (PreparedStatement finish = target.prepareStatement(sql)) {
            finish.setLong(1, total);
            if (finish.execute()) {
                try (ResultSet stale = finish.getResultSet()) {
                    while (stale.next()) {
                        progress.staleIndex(stale.getString(1), stale.getString(2), stale.getBoolean(3));
                    }
                }
            }
        }
    }

    private void send(Connection target, Path file, long total, Progress progress) throws SQLException {
        try (InputStream in = Files.newInputStream(file)) {
            long sent = 0;
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
                append(target, sent, chunk);
                progressed = true;
                sent += chunk.length;
                progress.uploaded(sent, total);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private static void append(Connection target, long offset, byte[] chunk) throws SQLException {
        try (PreparedStatement append = target.prepareStatement(ImportStatements.APPEND)) {
            append.setLong(1, offset);
            append.setBytes(2, chunk);
            append.execute();
        }
    }

    private interface ErrorMatcher {
        boolean matches(SQLException failure);
    }

    /**
     * Runs a database operation, retrying after connection errors and rollbacks for up to 60 seconds.
     *
     * @param alreadyCommitted recognizes the error that the operation raises if an earlier attempt has already
     *     committed
     */
    private void withRetries(Step step, ErrorMatcher alreadyCommitted) throws SQLException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_TIMEOUT_SECONDS);
        boolean outcomeUnknown = false;
        int restarts = 0;
        while (true) {
            progressed = false;
            try {
                step.run(connection());
                return;
            } catch (SQLException e) {
                if (outcomeUnknown && alreadyCommitted.matches(e)) {
                    return;
                }
                if (progressed && restarts++ < TIMEOUT_RESTARTS_MAX) {
                    end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RETRY_TIMEOUT_SECONDS);
                }
                String state = String.valueOf(e.getSQLState());
                if (!isTransient(e) || isSuspect(e) || System.nanoTime() > end) {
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
            throw new AgentException(ErrorKind.INTERRUPTED, "interrupted");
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
