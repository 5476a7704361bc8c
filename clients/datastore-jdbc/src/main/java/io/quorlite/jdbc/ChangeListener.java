package io.quorlite.jdbc;

import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.ChangePoll;
import io.quorlite.jdbc.session.internal.CreatingSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to the changes of an SQL database, on a connection of its own. Changes between two calls of
 * {@link #next} are merged, and never missed. One thread at a time may call {@code next}; any thread may call
 * {@link #close}.
 */
public final class ChangeListener implements AutoCloseable {
    /** The time after which a member that does not respond to a poll is given up. */
    private static final int NETWORK_TIMEOUT_MILLIS = 30_000;

    private final SessionSource database;
    private final Set<String> tables;
    private volatile @Nullable Session session;
    private volatile boolean closed;
    private boolean hasConnected;

    ChangeListener(SessionSource database, List<String> tables) {
        this.database = database;
        this.tables = ChangePoll.filter(tables);
    }

    /**
     * Waits for the next notification. The first one, and the first after an exception, arrives at once and says that
     * anything may have changed.
     *
     * @return null if nothing has changed within {@code timeout}
     * @throws SQLException if the listener is closed, its permission is revoked, the database was dropped or replaced,
     *     or the member is unreachable or has no quorum. The next call connects again, but does not recreate a dropped
     *     database
     */
    public @Nullable ChangeNotification next(Duration timeout) throws SQLException {
        long startNanos = System.nanoTime();
        try {
            Session open = connect();
            for (long left = TimeUnit.MILLISECONDS.convert(timeout); ; ) {
                ChangeNotification change = new ChangePoll(tables, left).send(open);
                left = TimeUnit.MILLISECONDS.convert(timeout.minusNanos(System.nanoTime() - startNanos));
                if (change != null || left <= 0) {
                    return change;
                }
            }
        } catch (SessionException e) {
            disconnect();
            throw SqlExceptions.of(e);
        }
    }

    private Session connect() throws SessionException {
        Session open = session;
        if (open == null && !closed) {
            open = hasConnected && database instanceof CreatingSource creating
                    ? creating.openExisting()
                    : database.open();
            hasConnected = true;
            open.giveUpAfter(NETWORK_TIMEOUT_MILLIS);
            session = open;
        }
        if (open == null || closed) {
            throw new SessionException(Condition.CLOSED, "the change listener is closed");
        }
        return open;
    }

    private void disconnect() {
        Session open = session;
        if (open != null) {
            session = null;
            open.close();
        }
    }

    /** Closes the connection, which makes a waiting {@link #next} throw. Idempotent. */
    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
