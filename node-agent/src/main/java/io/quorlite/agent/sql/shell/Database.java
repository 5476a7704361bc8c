package io.quorlite.agent.sql.shell;

import io.quorlite.node.internal.support.error.AgentException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The database on which the SQL shell runs statements: a cluster's SQL database, or local tables with a copy of the
 * etcd keys. Not thread-safe, except for {@link #cancel}.
 */
public interface Database extends AutoCloseable {
    /** Returns the current connection, which {@link #reconnect} replaces. */
    Connection connection();

    /**
     * Replaces a lost connection. Never creates the database. The default suits a local database, which cannot lose its
     * connection.
     */
    default void reconnect() throws SQLException {}

    /**
     * Lets the database load the tables that the next SQL statement uses. The shell calls this before each statement,
     * and it may be slow.
     *
     * @param names the statement's distinct identifiers and keywords, in order and in lower case
     */
    default void prepare(List<String> names) throws SQLException, IOException {}

    /**
     * Returns and clears the error for which this database interrupted the last SQL statement, such as low disk space.
     * Returns null if it did not interrupt one.
     */
    default @Nullable AgentException takeAbortReason() {
        return null;
    }

    /**
     * Returns the size in bytes of the largest CSV file that {@code .import} loads in one transaction. A larger file
     * takes several transactions, but its rows still become visible atomically.
     */
    default long transactionBytesMax() {
        return Long.MAX_VALUE;
    }

    /** A task that reads the database. */
    interface Reading {
        void run() throws SQLException;
    }

    /** Runs a task whose queries must all see the same state. The default suits a database that has no other client. */
    default void readConsistently(Reading task) throws SQLException {
        task.run();
    }

    /** Cancels the loading of tables by a running {@link #prepare} call. May be called from any thread. */
    default void cancel() {}

    /** Returns the shell commands that this database adds to the built-in ones, such as {@code .revision}. */
    default List<DotCommand> commands() {
        return List.of();
    }

    @Override
    void close() throws SQLException, IOException;
}
