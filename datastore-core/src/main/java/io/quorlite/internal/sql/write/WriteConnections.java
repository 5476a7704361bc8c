package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.SqlWriter;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The write connections of one database: the one that sessions share, and the {@link DedicatedConnection}s. Used by the
 * holder of the write lock, except for {@link #active} and {@link #release}.
 */
final class WriteConnections {
    static final int DEDICATED_MAX = 64;

    /** Opens and configures a write connection. */
    interface Opener {
        SqlWriter open() throws SQLException;
    }

    private final Opener opener;
    private final Set<DedicatedConnection> dedicated = new HashSet<>(); // guarded by this, as is the next field
    private @Nullable DedicatedConnection inUse;
    private SqlWriter shared;
    private volatile SqlWriter active;

    WriteConnections(Opener opener) throws SQLException {
        this.opener = opener;
        this.shared = opener.open();
        this.active = shared;
    }

    /** Returns the connection of the open commit group, or the shared one if no group is open. */
    SqlWriter active() {
        return active;
    }

    SqlWriter shared() {
        return shared;
    }

    /** Selects the connection for a new commit group: the session's own if it has one, and otherwise the shared one. */
    synchronized SqlWriter activate(DedicatedConnection session) {
        SqlWriter own = session.writer;
        if (own != null) {
            inUse = session;
            own.schemaChanged(); // other connections may have changed the schema
            active = own;
        }
        return active;
    }

    /** Gives the shared connection, with its open transaction, to a session. Opens a new shared connection. */
    void dedicate(DedicatedConnection session) throws SQLException, SqlFailure {
        synchronized (this) {
            if (dedicated.size() >= DEDICATED_MAX) {
                throw new SqlFailure(
                        SqlFailure.Kind.TOO_LARGE,
                        "the limit of " + DEDICATED_MAX
                                + " connections with TEMP objects or changed settings is reached for this database; close some, or drop their TEMP objects and reset their pragmas");
            }
        }
        SqlWriter given = shared;
        shared = LargeStack.call(opener::open);
        given.dedicate();
        synchronized (this) {
            dedicated.add(session);
            session.writer = given;
            inUse = session;
        }
    }

    /**
     * Ends the commit group's use of its connection. Closes a dedicated connection that its session no longer needs.
     *
     * @param lost whether SQLite has committed changes locally, possibly to TEMP tables, that will never be committed
     *     in the Raft log
     */
    void deactivate(boolean lost) throws SQLException {
        SqlWriter used = active;
        if (used == shared) {
            if (lost) {
                used.resetSchema(); // a later schema may reuse the discarded schema's version number
            }
            return;
        }
        boolean needed = !lost && LargeStack.call(used::hasSessionState);
        active = shared;
        synchronized (this) {
            DedicatedConnection session = Objects.requireNonNull(inUse);
            inUse = null;
            if (!needed || session.released || session.lost) {
                session.lost |= lost;
                close(session);
            }
        }
    }

    /** Closes a session's connection, now or after its commit group. May be called from any thread. */
    synchronized void release(DedicatedConnection session) throws SQLException {
        session.released = true;
        if (session != inUse) {
            close(session);
        }
    }

    /** Marks every session's dedicated write connection as lost, and closes it now or after its commit group. */
    synchronized void loseAll() throws SQLException {
        for (DedicatedConnection session : List.copyOf(dedicated)) {
            session.lost = true;
            release(session);
        }
    }

    private void close(DedicatedConnection session) throws SQLException {
        SqlWriter own = session.writer;
        session.writer = null;
        dedicated.remove(session);
        if (own != null) {
            LargeStack.run(own::close);
        }
    }

    synchronized void close() throws SQLException {
        inUse = null;
        try {
            loseAll();
        } finally {
            shared.close();
        }
    }
}
