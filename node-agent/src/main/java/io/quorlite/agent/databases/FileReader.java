package io.quorlite.agent.databases;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.error.ExitCode;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.LongPredicate;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * Opens a consistent read view of a SQLite file for {@code sql import}, without blocking other applications' writes for
 * the whole import. If the file has a WAL, a read transaction provides that view. Any other file is copied first,
 * because a reader would block writers for as long as it reads.
 */
final class FileReader {
    private static final int BUSY_MILLIS = 10_000;
    private static final int BUSY_PAUSE_MILLIS = 100;

    /** The URL of a temporary SQLite database, which is stored on disk and deleted when its connection closes. */
    private static final String TEMP_DATABASE_URL = "jdbc:sqlite:";

    private FileReader() {}

    /**
     * Opens a read connection to the SQLite file if it has a WAL, or else to a temporary copy of the file.
     *
     * @param hasTempSpace tests whether SQLite's temporary directory has space for the given number of bytes
     */
    static Connection connect(Path file, LongPredicate hasTempSpace) throws SQLException, IOException {
        if (!hasWal(file)) {
            requireSpace(file, hasTempSpace);
            Connection copy = copied(file);
            if (!hasWal(file)) {
                return copy;
            }
            copy.close(); // an application started writing to the file during the copy
        }
        return reader(uri(file, "mode=ro"));
    }

    private static Connection reader(String uri) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(BUSY_MILLIS);
        return config.createConnection("jdbc:sqlite:" + uri);
    }

    /** Returns whether the {@code -wal} file exists, as it does while an application has a WAL-mode database open. */
    private static boolean hasWal(Path file) {
        return Files.exists(file.resolveSibling(file.getFileName() + "-wal"));
    }

    private static void requireSpace(Path file, LongPredicate hasTempSpace) throws IOException {
        long bytes = Files.size(file);
        if (!hasTempSpace.test(bytes)) {
            throw new AgentException(
                    ExitCode.NO_SPACE,
                    "NO_ROOM",
                    "Not enough free disk space for a temporary copy of " + file + " (" + bytes
                            + " bytes). The file is copied first because applications may write to it.",
                    "Set SQLITE_TMPDIR to a directory with more free space.");
        }
    }

    private static Connection copied(Path file) throws SQLException, IOException {
        // If the file is in WAL mode, no process has it open here. Open it as immutable, because SQLite would otherwise
        // leave -wal and -shm files behind.
        String source = uri(file, DatabaseFiles.isWalMode(file) ? "immutable=1" : "mode=ro");
        long pages;
        try (Connection original = reader(source)) {
            pages = pages(original);
        }
        SQLiteConnection copy = (SQLiteConnection) new SQLiteConfig().createConnection(TEMP_DATABASE_URL);
        boolean succeeded = false;
        try {
            int code = copy.getDatabase()
                    .restore(
                            "main",
                            source,
                            null,
                            BUSY_PAUSE_MILLIS,
                            BUSY_MILLIS / BUSY_PAUSE_MILLIS,
                            /* pagesPerStep= */ -1);
            // The driver reports a failure to open the file but not later failures, which leave the copy empty.
            if (code != SQLiteErrorCode.SQLITE_OK.code || pages > 0 && pages(copy) == 0) {
                throw new SQLException(
                        "making a temporary copy failed; an application may be writing to the file continuously,"
                                + " or the disk may be full");
            }
            succeeded = true;
            return copy;
        } finally {
            if (!succeeded) {
                copy.close();
            }
        }
    }

    private static long pages(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("PRAGMA page_count")) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Returns a file URI, because a plain path may contain characters that are special to SQLite or its driver. */
    private static String uri(Path file, String option) {
        return "file:" + file.toAbsolutePath().toUri().getRawPath() + "?" + option;
    }
}
