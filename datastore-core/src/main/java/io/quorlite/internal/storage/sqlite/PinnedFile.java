package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The file of an open database, kept from changing so that it can be read as a consistent snapshot. Thread-safe.
 *
 * <p>The pin is a read transaction that began after a complete checkpoint, and before the next commit. Such a reader
 * takes every page from the file, so SQLite copies no WAL frame into the file until the transaction ends. Writes
 * continue, and accumulate in the WAL. Closing the database releases the pin, and later reads fail.
 */
public final class PinnedFile implements AutoCloseable {
    /**
     * The lower and upper bounds of the WAL size at which the user of a pinned file should switch to a copy of the
     * database. Within these bounds, that threshold is half of the database file's size.
     */
    public static final long WAL_BYTES_MIN = 2 * Checkpointer.WAL_BYTES_MAX;

    public static final long WAL_BYTES_MAX = 1L << 30;

    private final SqliteDatabase<?> database;
    private final Connection transaction;
    private final RandomAccessFile file;
    private final long length;
    private final BooleanSupplier lowDiskSpace;
    private final Consumer<PinnedFile> released;
    private boolean closed; // guarded by this

    /** A query on the database snapshot that the pinned file contains. */
    public interface Query<T> {
        T run(Connection connection) throws SQLException;
    }

    /**
     * @param transaction a connection whose transaction has not read yet
     * @param file stays open, because closing it would release the process's POSIX locks on the database
     */
    PinnedFile(
            SqliteDatabase<?> database,
            Connection transaction,
            RandomAccessFile file,
            BooleanSupplier lowDiskSpace,
            Consumer<PinnedFile> released)
            throws SQLException {
        this.database = database;
        this.transaction = transaction;
        this.file = file;
        this.lowDiskSpace = lowDiskSpace;
        this.released = released;
        // the first read takes SQLite's read lock
        this.length = SqliteDatabase.queryLong(transaction, "PRAGMA page_count") * DatabasePages.bytes(transaction);
    }

    /** Returns the database's size in bytes. */
    public long length() {
        return length;
    }

    /** Runs {@code query} on the database as it was when the file was pinned. */
    public synchronized <T> T query(Query<T> query) throws IOException {
        requirePinned();
        try {
            return query.run(transaction);
        } catch (SQLException e) {
            throw StorageException.of("reading the pinned database", e);
        }
    }

    /** Fills the remaining part of the heap buffer {@code target} with the file's bytes from {@code offset} onward. */
    public synchronized void read(ByteBuffer target, long offset) throws IOException {
        requirePinned();
        synchronized (file) { // all pins of a database share the file position
            file.seek(offset);
            file.readFully(target.array(), target.arrayOffset() + target.position(), target.remaining());
        }
        target.position(target.limit());
    }

    /**
     * Returns the WAL's size divided by the threshold at which the caller should switch from this pinned file to a
     * copy. Returns 0 after the pin is released.
     */
    public synchronized double walShare() {
        long limit = lowDiskSpace.getAsBoolean()
                ? 2 * Checkpointer.WAL_BYTES_LOW_DISK
                : Math.max(WAL_BYTES_MIN, Math.min(WAL_BYTES_MAX, length / 2));
        return closed ? 0 : (double) database.walBytes() / limit;
    }

    private void requirePinned() throws IOException {
        if (closed) {
            throw new IOException(
                    "the database file is no longer pinned: the transfer ended or the database was closed");
        }
    }

    /** Releases the pin. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            transaction.close();
        } catch (SQLException e) {
            throw StorageException.of("closing the connection that pins the database file", e);
        } finally {
            released.accept(this);
        }
    }
}
