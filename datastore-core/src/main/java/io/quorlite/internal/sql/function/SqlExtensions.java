package io.quorlite.internal.sql.function;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;

/**
 * A member's native extensions, and the SQL functions and collations of an embedding application. Implementations must
 * be thread-safe.
 */
public interface SqlExtensions {
    SqlExtensions NONE = new SqlExtensions() {
        @Override
        public Set<String> names() {
            return Set.of();
        }

        @Override
        public void register(Connection connection, CollationGuard guard) {}
    };

    /** Returns the names of all functions and collations, in lower case. */
    Set<String> names();

    /**
     * Registers the functions and collations on a new SQLite connection. Collations must run under that connection's
     * {@code guard}.
     */
    void register(Connection connection, CollationGuard guard) throws SQLException;

    /** Returns whether native extensions are loaded. */
    default boolean hasLibraries() {
        return false;
    }
}
