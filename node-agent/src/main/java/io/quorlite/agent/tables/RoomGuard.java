package io.quorlite.agent.tables;

import io.quorlite.agent.refusal.Diagnosis;
import io.quorlite.agent.refusal.Refusal;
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
final class RoomGuard extends ProgressHandler {
    /** The number of SQLite VM instructions between callbacks. That is a few dozen rows, which may be large. */
    private static final int STEPS = 1_000;

    /** The minimum interval between disk checks, which cost more than {@link #STEPS} instructions. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Room room;
    private long looked = System.nanoTime() - LOOK_NANOS;
    private @Nullable Refusal refusal;

    private RoomGuard(Room room) {
        this.room = room;
    }

    interface Room {
        /**
         * Checks the free disk space.
         *
         * @throws Refusal if too little is left
         */
        void require() throws IOException;
    }

    static RoomGuard on(Connection connection, Room room) throws SQLException {
        RoomGuard guard = new RoomGuard(room);
        setHandler(connection, STEPS, guard);
        return guard;
    }

    @Override
    protected int progress() {
        long now = System.nanoTime();
        if (now - looked < LOOK_NANOS) {
            return 0;
        }
        looked = now;
        try {
            room.require();
            return 0;
        } catch (IOException | Refusal e) {
            refusal = Diagnosis.refusal(e);
            return 1;
        }
    }

    /** Returns and clears the reason why a statement was aborted, or returns null if none was. */
    @Nullable Refusal takeRefusal() {
        Refusal taken = refusal;
        refusal = null;
        return taken;
    }
}
