package io.quorlite.agent.sql;

import io.quorlite.agent.refusal.AgentException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The database that a shell operates on. Not thread-safe, except for {@link #cancel}. */
public interface Database extends AutoCloseable {
    Connection connection();

    /**
     * Prepares the database for a statement. Called before each statement, and may be slow.
     *
     * @param names the statement's distinct identifiers and keywords, in order and in lower case
     */
    default void prepare(List<String> names) throws SQLException, IOException {}

    /** Returns and clears the reason why this database aborted a statement, or returns null if it has not. */
    default @Nullable AgentException takeAbortReason() {
        return null;
    }

    /**
     * Returns the size in bytes of the largest file that is imported in one transaction. Larger files take several
     * transactions but still become visible atomically.
     */
    default long transactionBytesMax() {
        return Long.MAX_VALUE;
    }

    /** Cancels a running {@link #prepare}. */
    default void cancel() {}

    /** Returns the additional dot commands of this database. */
    default List<DotCommand> commands() {
        return List.of();
    }

    @Override
    void close() throws SQLException, IOException;
}
