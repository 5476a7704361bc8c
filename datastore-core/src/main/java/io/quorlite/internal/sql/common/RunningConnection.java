package io.quorlite.internal.sql.common;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.core.NativeDB;

/**
 * Lowers the size limit of a connection while another thread runs a statement on it. SQLite checks that limit for each
 * value, but an interrupt only between rows. Stateless.
 */
final class RunningConnection {
    /** Leaves room for error messages and for the statements that end a transaction. */
    private static final int VALUE_BYTES = 1 << 10;

    private static final @Nullable VarHandle POINTER = findPointer();

    private RunningConnection() {}

    /**
     * Makes the running statement fail at its next large value. The connection must stay open during the call. Does
     * nothing on the module path, unless sqlite-jdbc's package is opened.
     */
    static void rejectLargeValues(SQLiteConnection connection) throws SQLException {
        int flags = connection.getDatabase().getConfig().getOpenModeFlags();
        // With SQLite's mutex, the call would wait for the statement.
        if (POINTER != null && (flags & SQLiteOpenMode.NOMUTEX.flag) != 0) {
            // The running statement holds the monitor of the connection's own NativeDB.
            NativeDB second = new NativeDB(connection.getUrl(), "", new SQLiteConfig());
            POINTER.set(second, (long) POINTER.get((NativeDB) connection.getDatabase()));
            var unused = second.limit(SQLiteLimits.SQLITE_LIMIT_LENGTH.getId(), VALUE_BYTES);
        }
    }

    private static @Nullable VarHandle findPointer() {
        try {
            return MethodHandles.privateLookupIn(NativeDB.class, MethodHandles.lookup())
                    .findVarHandle(NativeDB.class, "pointer", long.class);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }
}
