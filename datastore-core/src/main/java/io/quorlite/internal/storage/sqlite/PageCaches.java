package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.support.Loggers;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.sqlite.SQLiteConnection;

/** Frees the native memory of SQLite's page caches. */
public final class PageCaches {
    private static final Logger log = Loggers.getLogger(PageCaches.class);

    private PageCaches() {}

    /**
     * Frees the connection's cached pages, except those that are modified or in use. Any thread may call it: it is a
     * single call into SQLite, which the driver serializes with the owner's calls, and it leaves an open transaction as
     * it is. Does nothing if the connection is closed.
     */
    public static void shrink(Connection connection) {
        try {
            connection.unwrap(SQLiteConnection.class).getDatabase()._exec("PRAGMA shrink_memory");
        } catch (SQLException e) {
            log.debug("cannot shrink a page cache: {}", e.getMessage());
        }
    }
}
