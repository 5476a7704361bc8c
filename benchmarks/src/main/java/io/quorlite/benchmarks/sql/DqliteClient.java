package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.dqlite.DqliteConnection;
import io.quorlite.benchmarks.dqlite.DqliteConnection.RefusedException;
import io.quorlite.benchmarks.dqlite.DqliteRows;
import java.io.IOException;
import java.sql.SQLException;

/** A benchmark client for dqlite that reports failures as JDBC exceptions. */
final class DqliteClient implements BenchmarkConnection {
    /**
     * The retry backoff that gives dqlite about its best throughput with 16 writers. Shorter backoffs increase
     * contention.
     */
    private static final long PAUSE_MILLIS_MAX = 20;

    private final DqliteConnection connection;
    private boolean inTransaction;

    DqliteClient(DqliteConnection connection) {
        this.connection = connection;
    }

    private interface Call<T> {
        T run() throws IOException, RefusedException;
    }

    private static <T> T translated(Call<T> call) throws SQLException {
        try {
            return call.run();
        } catch (IOException e) {
            throw new SQLException("the connection to dqlite broke", BROKEN + "006", e);
        } catch (RefusedException e) {
            throw new SQLException(e.getMessage(), e.isBusy() ? RETRYABLE : "HY000", e);
        }
    }

    @Override
    public long pauseMillisMax() {
        return PAUSE_MILLIS_MAX;
    }

    /**
     * Begins a transaction that takes the write lock immediately. A deferred transaction would fail on its first write
     * if another client had written in the meantime.
     */
    @Override
    public void begin() throws SQLException {
        update("BEGIN IMMEDIATE");
        inTransaction = true;
    }

    @Override
    public void commit() throws SQLException {
        update("COMMIT");
        inTransaction = false;
    }

    @Override
    public void rollback() throws SQLException {
        if (inTransaction) {
            inTransaction = false;
            update("ROLLBACK");
        }
    }

    @Override
    public void update(String sql, Object... parameters) throws SQLException {
        translated(() -> {
            connection.update(sql, parameters);
            return true;
        });
    }

    @Override
    public long value(String sql, Object... parameters) throws SQLException {
        DqliteRows found = translated(() -> connection.query(sql, parameters));
        if (found.count() == 0) {
            throw new SQLException("the query returned no rows: " + sql);
        }
        return found.lastInteger();
    }

    @Override
    public long rows(String sql, Object... parameters) throws SQLException {
        return translated(() -> connection.query(sql, parameters)).count();
    }

    @Override
    public void close() throws SQLException {
        translated(() -> {
            connection.close();
            return true;
        });
    }
}
