package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.sqlite.SQLiteConnection;

/** Read-only access to a database file that is not in use. Stateless. */
public final class StoppedDatabase {
    private static final Logger log = Loggers.getLogger(StoppedDatabase.class);

    /** A read operation on a connection. */
    @FunctionalInterface
    public interface Query<T> {
        T run(Connection connection) throws SQLException;
    }

    private StoppedDatabase() {}

    /**
     * Reads from the database of a stopped member without modifying any of its files. After a crash, even a read makes
     * SQLite recover the WAL and write files. SQLite is therefore given a temporary hard link to the database file and
     * a copy of the WAL.
     *
     * @return the query's result; null if the file is missing, the installation of a replacement file is unfinished, or
     *     the file system does not support hard links
     */
    public static <T> @Nullable T read(Path file, Query<T> query) throws IOException {
        if (!Files.exists(file) || Files.exists(DatabaseFiles.sibling(file, ".install"))) {
            return null;
        }

        Path wal = DatabaseFiles.sibling(file, "-wal");
        try {
            return readLinked(
                    file,
                    copy -> {
                        if (Files.exists(wal)) {
                            Files.copy(wal, copy);
                        }
                    },
                    query);
        } catch (SQLException e) {
            throw new IOException("cannot read the database " + file, StorageException.ofOpening(file, e));
        } catch (UnsupportedOperationException | FileSystemException e) {
            log.warn("cannot inspect the database {}; only the Raft log can be inspected", file, e);
            return null;
        }
    }

    /** Creates the WAL with which a database is read. */
    interface WalSource {
        void writeTo(Path wal) throws IOException;
    }

    static <T> T readLinked(Path file, WalSource wal, Query<T> query) throws IOException, SQLException {
        Path name = linkPath(file);
        try {
            deleteTemporaryFiles(file);
            Files.createLink(name, file);
            wal.writeTo(DatabaseFiles.sibling(name, "-wal"));
            try (Connection connection = SqliteDatabase.connectReader(name, "")) {
                return query.run(connection);
            }
        } finally {
            deleteTemporaryFiles(file);
        }
    }

    /**
     * Copies the database, including the contents of its WAL, without modifying it. The copy is durable when this
     * method returns.
     *
     * @param target a path that does not exist
     * @throws IOException if copying fails or there is no database
     */
    public static void copy(Path file, Path target) throws IOException {
        IOException[] failure = new IOException[1];
        Boolean done = read(file, connection -> {
            try {
                DatabaseCopies.copy((SQLiteConnection) connection, target);
            } catch (IOException e) {
                failure[0] = e;
            }
            return true;
        });
        if (failure[0] != null) {
            throw failure[0];
        }
        if (done == null) {
            throw new IOException("cannot copy the database " + file
                    + ": it is missing or about to be replaced, or a temporary hard link to it cannot be created");
        }
    }

    /**
     * Returns the path of the temporary hard link through which {@link #read} opens {@code file}. The link is in the
     * same directory as {@code file}, because a hard link cannot cross file systems.
     */
    private static Path linkPath(Path file) {
        return DatabaseFiles.sibling(file, ".looked-at");
    }

    /** Deletes the temporary files of {@link #read}, which remain if the process is killed. */
    static void deleteTemporaryFiles(Path file) throws IOException {
        for (String suffix : new String[] {"", "-wal", "-shm"}) {
            Files.deleteIfExists(DatabaseFiles.sibling(linkPath(file), suffix));
        }
    }
}
