package io.quorlite.jdbc.session;

import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConfig.JournalMode;
import org.sqlite.SQLiteConfig.SynchronousMode;

/** A session source backed by a plain SQLite file, for tests. */
public record PlainSessionSource(Path file) implements SessionSource {
    private static final int BUSY_TIMEOUT_MILLIS = 5_000;

    @Override
    public Session open() throws SessionException {
        SQLiteConfig config = new SQLiteConfig();
        config.enforceForeignKeys(true);
        config.setJournalMode(JournalMode.WAL);
        config.setSynchronous(SynchronousMode.OFF);
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        try {
            return new SqliteSession(config.createConnection("jdbc:sqlite:" + file));
        } catch (SQLException e) {
            throw new SessionException(Condition.UNREACHABLE, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String url() {
        return "jdbc:quorlite:embedded:test/" + file.getFileName();
    }
}
