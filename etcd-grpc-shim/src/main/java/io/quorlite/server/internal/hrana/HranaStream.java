package io.quorlite.server.internal.hrana;

import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.sql.AuthorizedSession;
import io.quorlite.server.internal.sql.SqlPermissions;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A Hrana stream on this node: a session that a sequence of requests shares. Thread-safe; requests run one at a time.
 */
final class HranaStream {
    /** The part of a request that uses the session. */
    interface Work {
        /** Returns whether the stream may continue. An exception also closes the stream. */
        boolean run(HranaSession session) throws IOException;
    }

    private final String id;
    private final @Nullable StreamState resumed;
    private final SessionHost host;
    private final String database;
    private final Object cancelLock = new Object();
    private volatile HranaCaller caller;
    private volatile @Nullable HranaSession session;
    private volatile boolean inTransaction;
    private volatile boolean closed;
    private volatile @Nullable BooleanSupplier
            running; // whether the running request's client is connected; cleared under cancelLock

    /** @param resumed the state in which the stream left its previous session; null for a new stream */
    HranaStream(String id, SessionHost host, String database, HranaCaller caller, @Nullable StreamState resumed) {
        this.id = id;
        this.resumed = resumed;
        this.host = host;
        this.database = database;
        this.caller = caller;
    }

    String id() {
        return id;
    }

    boolean belongsTo(String name, HranaCaller other) {
        return database.equals(name) && caller.identity().equals(other.identity());
    }

    boolean inTransaction() {
        return inTransaction;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Runs a request. Blocks.
     *
     * @param connected whether the request's client is still connected
     * @throws HranaException if nothing was run
     * @throws IOException if the client has disconnected or does not read
     */
    synchronized void run(HranaCaller current, BooleanSupplier connected, Work work)
            throws HranaException, IOException {
        caller = current;
        running = connected;
        boolean usable = false;
        try {
            HranaSession open = session();
            usable = work.run(open) && open.isUsable();
            inTransaction = !open.isAutocommit();
        } finally {
            synchronized (cancelLock) {
                running = null;
            }
            if (!usable) {
                close();
            }
        }
    }

    private HranaSession session() throws HranaException {
        if (closed) {
            throw HranaStreams.expired();
        }
        HranaSession open = session;
        if (open == null) {
            try {
                SessionHost.Databases visible =
                        AuthorizedSession.restrict(host.databases(), new CurrentPermissions(), caller.observer());
                open = new HranaSession(visible.find(database, false).open(), host, resumed);
            } catch (IllegalArgumentException invalidName) {
                throw HranaException.of(Condition.NO_DATABASE, String.valueOf(invalidName.getMessage()));
            } catch (SessionException e) {
                throw e.is(Condition.NO_DATABASE)
                        ? HranaException.of(
                                Condition.NO_DATABASE,
                                e.getMessage() + "; to create it: " + Step.of("sql", "--create " + database))
                        : HranaException.of(e);
            }
            session = open;
        }
        return open;
    }

    /** The permissions of the caller of the latest request. */
    private final class CurrentPermissions implements SqlPermissions {
        @Override
        public Level on(String name) {
            return caller.permissions().on(name);
        }

        @Override
        public boolean isAdministrator() {
            return caller.permissions().isAdministrator();
        }
    }

    /** Returns whether a request is running whose client has disconnected. Does not block. */
    boolean isAbandoned() {
        BooleanSupplier connected = running;
        return connected != null && !connected.getAsBoolean();
    }

    /** Cancels the running statement if its client has disconnected, or in any case if {@code always} is set. */
    void cancel(boolean always) {
        synchronized (cancelLock) {
            HranaSession open = session;
            if (open != null && (always || isAbandoned())) {
                open.cancel();
            }
        }
    }

    /** Rolls back the open transaction. Waits for a running request. Idempotent. */
    synchronized void close() {
        closed = true;
        HranaSession open = session;
        if (open != null) {
            open.close();
        }
    }
}
