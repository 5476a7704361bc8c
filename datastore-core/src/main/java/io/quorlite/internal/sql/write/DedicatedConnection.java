package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.statement.SqlWriter;
import org.jspecify.annotations.Nullable;

/**
 * A session's claim to a write connection of its own on the leader. A session needs one while it has TEMP objects or
 * has changed a setting; all its statements then run on that connection. Thread-safe: {@link WriteConnections} changes
 * the fields under its lock.
 */
public final class DedicatedConnection {
    volatile @Nullable SqlWriter writer;
    volatile boolean lost;

    /** Whether the session has closed. */
    boolean released;

    public boolean isOpen() {
        return writer != null;
    }

    /**
     * Returns whether the connection was closed while the session had state in it, for example because the leader
     * changed. The session is unusable from then on.
     */
    public boolean isLost() {
        return lost;
    }
}
