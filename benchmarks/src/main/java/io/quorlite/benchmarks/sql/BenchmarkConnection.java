package io.quorlite.benchmarks.sql;

import java.sql.SQLException;

/**
 * A benchmark connection with the same interface for all systems under test. Parameters are {@code Long} or
 * {@code String} values. A failure with SQLState {@link #RETRYABLE} changed nothing and may be retried; one whose
 * SQLState starts with {@link #BROKEN} requires a new connection. Not thread-safe.
 */
interface BenchmarkConnection extends AutoCloseable {
    String RETRYABLE = "40001";
    String BROKEN = "08";

    /** Returns the upper limit of the random backoff before a retry. */
    long pauseMillisMax();

    void begin() throws SQLException;

    void commit() throws SQLException;

    /** Rolls back a failed transaction. Does nothing if no transaction is open. */
    void rollback() throws SQLException;

    void update(String sql, Object... parameters) throws SQLException;

    /** Runs a query that returns a single integer. */
    long value(String sql, Object... parameters) throws SQLException;

    /** Runs a query whose rows each have an integer and a string, reads all rows, and returns their count. */
    long rows(String sql, Object... parameters) throws SQLException;

    @Override
    void close() throws SQLException;
}
