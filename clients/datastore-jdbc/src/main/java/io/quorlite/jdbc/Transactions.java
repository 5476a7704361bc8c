package io.quorlite.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs transactions, and retries those that are certain to have had no effect. Thread-safe. */
public final class Transactions {
    private static final int ATTEMPTS_MAX = 10;
    private static final long BACKOFF_MILLIS = 10;

    private Transactions() {}

    /** The statements of one transaction. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object> {
        /** Runs the statements. The method may be called several times, and must not commit or roll back. */
        T run(Connection connection) throws SQLException;
    }

    /**
     * Runs {@code work} in one transaction, commits it, and returns its result. Blocks.
     *
     * <p>After SQLState {@code 40001} or {@code 08001}, this method runs the work again on another connection, up to
     * ten times in about five seconds. It rolls back and throws any other exception. In particular, it never retries
     * after {@code 08007}, whose outcome is unknown, or after {@code 57P02}, whose statement may have stopped a node.
     *
     * @param source a data source of Quorlite, or a pool of its connections
     */
    public static <T extends @Nullable Object> T inTransaction(DataSource source, Work<T> work) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                return once(source, work);
            } catch (SQLException | RuntimeException e) {
                if (attempt == ATTEMPTS_MAX || !hadNoEffect(e) || !pause(attempt)) {
                    throw e;
                }
            }
        }
    }

    private static <T extends @Nullable Object> T once(DataSource source, Work<T> work) throws SQLException {
        Connection connection = source.getConnection();
        boolean autoCommit = false;
        boolean committed = false;
        try {
            autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            T result = work.run(connection);
            connection.commit();
            committed = true;
            return result;
        } finally {
            release(connection, committed, autoCommit);
        }
    }

    /** Reports no failure, because it would hide the transaction's outcome, and could cause a second commit. */
    private static void release(Connection connection, boolean committed, boolean autoCommit) {
        try (connection) {
            if (!committed) {
                connection.rollback();
            }
            connection.setAutoCommit(autoCommit); // skipped after a failed rollback, because it would commit
        } catch (SQLException ignored) {
            // closing the connection has ended its transaction
        }
    }

    /** Checks the first {@link SQLException} among the causes, because libraries such as jOOQ and Jdbi wrap it. */
    private static boolean hadNoEffect(Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql) {
                return "40001".equals(sql.getSQLState()) || "08001".equals(sql.getSQLState());
            }
        }
        return false;
    }

    /** Waits with exponential backoff and jitter. Returns false if the thread was interrupted. */
    private static boolean pause(int attempt) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(BACKOFF_MILLIS << attempt));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
