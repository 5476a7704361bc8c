package io.quorlite.agent.sql.databases;

import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * Takes a consistent copy of a SQLite file for {@code sql import}. Reading the original for the whole import would
 * block other applications' writes or checkpoints, and {@code VACUUM INTO} cannot share a read transaction with the
 * comparison.
 */
final class FileReader {
    private static final int BUSY_MILLIS = 10_000;
    private static final int BUSY_PAUSE_MILLIS = 100;

    private FileReader() {}

    /** Returns the most bytes that a copy of a SQLite file takes. */
    static long copyBytes(Path file) throws IOException {
        // The length is 0 if the WAL does not exist.
        return Files.size(file) + walOf(file).toFile().length();
    }

    /** Copies a SQLite file into the empty file {@code target}, and returns a connection to the copy. */
    static Connection copy(Path file, Path target) throws SQLException, IOException {
        if (!hasWal(file)) {
            // There is no -wal file, so if the file is in WAL mode, no process has it open. In that case open it as
            // immutable, because SQLite would otherwise leave -wal and -shm files behind.
            Connection copy = copied(uri(file, DatabaseFiles.isWalMode(file) ? "immutable=1" : "mode=ro"), target);
            if (!hasWal(file)) {
                return copy;
            }
            copy.close(); // an application started writing to the file during the copy
            Files.write(target, new byte[0]);
        }
        return copied(uri(file, "mode=ro"), target);
    }

    private static Connection reader(String uri) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(BUSY_MILLIS);
        return config.createConnection("jdbc:sqlite:" + uri);
    }

    /** Returns whether the {@code -wal} file exists, as it does while an application has a WAL-mode database open. */
    private static boolean hasWal(Path file) {
        return Files.exists(walOf(file));
    }

    private static Path walOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    private static Connection copied(String source, Path target) throws SQLException {
        long pages;
        try (Connection original = reader(source)) {
            pages = pages(original);
        }
        SQLiteConnection copy = openCopy(target);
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
            try (Statement statement = copy.createStatement()) {
                statement.execute("PRAGMA journal_mode = OFF"); // the copied header may have selected WAL mode
            }
            succeeded = true;
            return copy;
        } finally {
            if (!succeeded) {
                copy.close();
            }
        }
    }

    /** Opens a temporary file, which needs neither a journal nor syncs. */
    static SQLiteConnection openCopy(Path file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.OFF);
        config.setSynchronous(SQLiteConfig.SynchronousMode.OFF);
        return (SQLiteConnection) config.createConnection("jdbc:sqlite:" + uri(file, "mode=rw"));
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
