package io.quorlite.agent.sql.kvsql;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.sqlite.ProgressHandler;

/**
 * Aborts any SQL statement that would fill the disk, for example through user tables, imports or sorting. Not
 * thread-safe.
 */
final class SpaceGuard extends ProgressHandler {
    /**
     * The number of SQLite VM instructions between calls of this progress handler. It is small, about a few dozen rows,
     * because even that many large rows can use much disk space.
     */
    private static final int STEPS = 1_000;

    /**
     * The minimum interval between checks of the free disk space. Checking on every progress callback would cost more
     * than the {@link #STEPS} SQLite instructions between callbacks.
     */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SpaceCheck spaceCheck;
    private long lastCheckNanos = System.nanoTime() - CHECK_NANOS;
    private @Nullable AgentException abortReason;

    private SpaceGuard(SpaceCheck spaceCheck) {
        this.spaceCheck = spaceCheck;
    }

    interface SpaceCheck {
        /**
         * Checks the free disk space.
         *
         * @throws AgentException if too little is left
         */
        void require() throws IOException;
    }

    static SpaceGuard on(Connection connection, SpaceCheck spaceCheck) throws SQLException {
        SpaceGuard guard = new SpaceGuard(spaceCheck);
        setHandler(connection, STEPS, guard);
        return guard;
    }

    @Override
    protected int progress() {
        long now = System.nanoTime();
        if (now - lastCheckNanos < CHECK_NANOS) {
            return 0;
        }
        lastCheckNanos = now;
        try {
            spaceCheck.require();
            return 0;
        } catch (IOException | AgentException e) {
            abortReason = ErrorTranslator.toAgentException(e);
            return 1;
        }
    }

    /**
     * Returns and clears the disk space error for which this handler aborted an SQL statement, or returns null if it
     * has aborted none.
     */
    @Nullable AgentException takeAbortReason() {
        AgentException taken = abortReason;
        abortReason = null;
        return taken;
    }
}
