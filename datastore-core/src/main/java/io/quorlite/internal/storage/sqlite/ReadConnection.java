package io.quorlite.internal.storage.sqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * A read-only connection with its prepared statements. Not thread-safe: one thread borrows it at a time.
 *
 * @param <R> the type that reads the tables on this connection
 */
public final class ReadConnection<R> implements AutoCloseable {
    private final Connection connection;
    private final R reader;
    private final PreparedStatement begin;
    private final PreparedStatement end;

    private int queries;

    ReadConnection(Connection connection, Tables<R> tables) throws SQLException {
        this.connection = connection;
        this.begin = connection.prepareStatement("BEGIN");
        this.end = connection.prepareStatement("COMMIT");
        this.reader = tables.reader(connection, this::beforeQuery);
    }

    public R reader() {
        return reader;
    }

    /**
     * Counts the queries of the current read operation, and begins an SQLite transaction just before the second query.
     * An explicit transaction speeds up a read with several queries, but would slow down a read with only one. Because
     * the first query runs outside the transaction, it may see an older state than the later queries.
     */
    private void beforeQuery() {
        if (queries == 1) {
            execute(begin, "beginning a read transaction");
        }
        queries++;
    }

    /** Ends a read, and its transaction if one was begun. */
    public void end() {
        boolean transaction = queries > 1;
        queries = 0;
        if (transaction) {
            execute(end, "ending a read transaction");
        }
    }

    void shrinkCache() {
        PageCaches.shrink(connection);
    }

    private static void execute(PreparedStatement statement, String attempted) {
        try {
            statement.execute();
        } catch (SQLException e) {
            throw StorageException.of(attempted, e);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw StorageException.of("closing a read connection", e);
        }
    }
}
