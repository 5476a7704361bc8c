package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteOpenMode;

/**
 * A database file and its connections: one writer, a fixed pool of readers, and more readers on demand for long reads.
 * Defines their settings and the order of closing. Thread-safe, but the connections are not.
 *
 * <p>Uses WAL mode with {@code synchronous=NORMAL}, so a commit is not synced. Transactions lost in a power failure are
 * replayed from the Raft log, which is compacted only up to the index that {@link Checkpointer#persist()} returned.
 *
 * <p>No other code in this process may open and close the database file, because POSIX releases all of a process's
 * locks on a file when any descriptor of it is closed. For this reason, the descriptors for syncing and for
 * {@link PinnedFile} are closed last.
 *
 * @param <R> the type that reads the tables on one connection
 */
public final class SqliteDatabase<R> implements AutoCloseable {
    /** The size to which SQLite truncates a larger WAL file when it resets the WAL. */
    private static final long WAL_KEPT_BYTES = Checkpointer.WAL_BYTES_MAX + Checkpointer.WAL_BYTES_MAX / 4;

    /** The size of SQLite's page cache, in KiB, for bulk changes to a database copy such as a backup. */
    static final int COPY_CACHE_KIB = 16 << 10;

    /**
     * The writer's page cache size. New rows are appended and not read again by the writer, so a larger cache would not
     * help.
     */
    private static final int WRITER_CACHE_KIB = 4 << 10;

    private static final int READER_CACHE_KIB = 4 << 10;

    /** The page cache size of each connection. */
    public record Caches(int writerKib, int readerKib) {
        static final Caches DEFAULT = new Caches(WRITER_CACHE_KIB, READER_CACHE_KIB);
    }

    /** SQLite's busy timeout. It is only expected to expire if another process has locked the database. */
    private static final int BUSY_MILLIS = 10_000;

    private final Path file;
    private final Path wal;
    private final Caches caches;
    private final FileChannel channel;
    private final SQLiteConnection writer;
    private final Tables<R> tables;
    private final ReadPool<R> readers;
    private final Set<PinnedFile> pins = ConcurrentHashMap.newKeySet();

    /**
     * The file descriptor through which all {@code PinnedFile}s read; null until the file is first pinned. Not a
     * channel, which an interrupted reader would close.
     */
    private volatile @Nullable RandomAccessFile pinnedBytes;

    private SqliteDatabase(
            Path file,
            Caches caches,
            FileChannel channel,
            SQLiteConnection writer,
            Tables<R> tables,
            ReadPool<R> readers) {
        this.file = file;
        this.caches = caches;
        this.wal = DatabaseFiles.sibling(file, "-wal");
        this.channel = channel;
        this.writer = writer;
        this.tables = tables;
        this.readers = readers;
    }

    /**
     * Opens the database with the default cache sizes, creating it if it is missing.
     *
     * @param path the database file; its directory must exist and belong to this process alone
     * @param readConnections the number of concurrent reads; further reads wait
     */
    public static <R> SqliteDatabase<R> open(Path path, Tables<R> tables, int readConnections) throws IOException {
        return open(path, tables, readConnections, Caches.DEFAULT);
    }

    /** Opens the database with the given cache sizes, creating it if it is missing. */
    public static <R> SqliteDatabase<R> open(Path path, Tables<R> tables, int readConnections, Caches caches)
            throws IOException {
        Path file = path.toAbsolutePath();
        StoppedDatabase.deleteTemporaryFiles(file);
        DatabaseFiles.finishInstall(file);
        DatabaseFiles.requireValidVersions(file);
        WalRecovery.prepare(file, tables);
        SQLiteConnection writer = null;
        List<ReadConnection<R>> readers = new ArrayList<>();
        try {
            writer = openWriter(file, tables, caches);
            DatabaseFiles.syncDirectory(file);
            for (int i = 0; i < readConnections; i++) {
                readers.add(new ReadConnection<>(connect(file, "", true, caches.readerKib()), tables));
            }
            return new SqliteDatabase<>(
                    file,
                    caches,
                    FileChannel.open(file, StandardOpenOption.WRITE),
                    writer,
                    tables,
                    new ReadPool<>(readers));
        } catch (SQLException e) {
            closeAfterFailure(readers, writer, e);
            throw StorageException.ofOpening(file, e);
        } catch (IOException | RuntimeException e) {
            closeAfterFailure(readers, writer, e);
            throw e;
        }
    }

    private static <R> void closeAfterFailure(
            List<ReadConnection<R>> readers, @Nullable SQLiteConnection writer, Exception failure) {
        try {
            readers.forEach(ReadConnection::close);
            if (writer != null) {
                writer.close();
            }
        } catch (SQLException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    private static SQLiteConnection openWriter(Path file, Tables<?> tables, Caches caches) throws SQLException {
        SQLiteConnection connection = connect(file, "", false, caches.writerKib());
        try {
            // A new database is created with a rollback journal and fully synced, so its schema is never lost.
            prepare(connection, tables);
            try (Statement statement = connection.createStatement()) {
                try (ResultSet mode = statement.executeQuery("PRAGMA journal_mode = WAL")) {
                    if (!mode.next() || !mode.getString(1).equals("wal")) {
                        throw new StorageException("cannot enable WAL mode for " + file);
                    }
                }
                statement.executeUpdate("PRAGMA synchronous = NORMAL");
                statement.executeUpdate("PRAGMA wal_autocheckpoint = 0");
                statement.execute("PRAGMA journal_size_limit = " + WAL_KEPT_BYTES);
                if (tables.checkpointsAtOpen()) {
                    // Checkpoint and sync what the previous process left in the WAL before building on it.
                    statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
                }
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    static void prepare(Connection connection, Tables<?> tables) throws SQLException {
        if (!tables.isNew(connection)) {
            tables.update(connection);
            return;
        }
        DatabasePages.configure(connection);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("BEGIN IMMEDIATE");
            tables.create(connection);
            statement.executeUpdate("COMMIT");
        }
    }

    /** Runs a query and returns its single integer result. */
    public static long queryLong(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            if (!row.next()) {
                throw new SQLException("the query returned no row: " + query);
            }
            return row.getLong(1);
        }
    }

    /**
     * Opens a read-only connection.
     *
     * @param parameters SQLite URI parameters, including the question mark; or an empty string
     */
    static SQLiteConnection connectReader(Path file, String parameters) throws SQLException {
        return connect(file, parameters, true, READER_CACHE_KIB);
    }

    static SQLiteConnection connect(Path file, String parameters, boolean readOnly, int cacheKib) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(readOnly);
        // sqlite-jdbc already serializes a connection's calls, except for the interrupt, which needs no mutex. SQLite's
        // own mutex would take a third of the time of a scan, and would keep other threads from lowering a limit.
        config.setOpenMode(SQLiteOpenMode.NOMUTEX);
        config.setBusyTimeout(BUSY_MILLIS);
        if (System.getProperty("os.name", "").startsWith("Mac")) {
            config.enableFullSync(true); // a plain fsync leaves the data in the drive's cache
        }
        config.setCacheSize(-cacheKib);
        config.setGetGeneratedKeys(false); // otherwise sqlite-jdbc runs an extra query after each insert
        // Use a URI, because a path may contain characters that are special in a JDBC URL.
        String uri = "file:" + file.toAbsolutePath().toUri().getRawPath() + parameters;
        return (SQLiteConnection) config.createConnection("jdbc:sqlite:" + uri);
    }

    /** Returns the write connection, which belongs to the apply thread. */
    public SQLiteConnection writer() {
        return writer;
    }

    public ReadPool<R> readers() {
        return readers;
    }

    /** Opens a dedicated read connection for a long read. The caller closes it. */
    public ReadConnection<R> openReader() {
        try {
            return new ReadConnection<>(connectReader(), tables);
        } catch (SQLException e) {
            throw StorageException.of("preparing a read connection", e);
        }
    }

    /**
     * Opens a read-only connection inside a transaction, so that all its queries see one snapshot. The caller closes
     * it.
     */
    public Connection openSnapshot() throws SQLException {
        SQLiteConnection connection = connectReader();
        try {
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Writes a consistent, synced copy to {@code target}, which must not exist. Does not block writes. */
    public void copyTo(Path target) throws IOException {
        try (SQLiteConnection source = connectReader()) {
            DatabaseCopies.copy(source, target);
        } catch (SQLException e) {
            throw StorageException.of("closing the connection used to copy the database", e);
        }
    }

    /**
     * Pins the file for {@link Checkpointer#pin}, which has just completed a checkpoint.
     *
     * @param released runs after the pin is released
     */
    PinnedFile pin(BooleanSupplier lowDiskSpace, Runnable released) throws IOException, SQLException {
        RandomAccessFile bytes = pinnedBytes;
        if (bytes == null) {
            bytes = new RandomAccessFile(file.toFile(), "r");
            pinnedBytes = bytes;
        }
        Connection transaction = openSnapshot();
        try {
            PinnedFile pin = new PinnedFile(this, transaction, bytes, lowDiskSpace, closed -> {
                released.run();
                pins.remove(closed);
            });
            pins.add(pin);
            return pin;
        } catch (SQLException | RuntimeException e) {
            transaction.close();
            throw e;
        }
    }

    boolean isPinned() {
        return !pins.isEmpty();
    }

    private SQLiteConnection connectReader() {
        try {
            return connect(file, "", true, caches.readerKib());
        } catch (SQLException e) {
            throw StorageException.of("opening a read connection", e);
        }
    }

    /** Opens a connection for checkpoints. The caller must close it before this database. */
    Connection openCheckpointer() throws SQLException {
        return openAdditional(caches.readerKib());
    }

    /** Opens another write connection. The caller must close it before this database. */
    public SQLiteConnection openAnotherWriter() throws SQLException {
        return openAdditional(caches.writerKib());
    }

    private SQLiteConnection openAdditional(int cacheKib) throws SQLException {
        SQLiteConnection connection = connect(file, "", false, cacheKib);
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("PRAGMA synchronous = NORMAL");
            statement.executeUpdate("PRAGMA wal_autocheckpoint = 0");
        }
        return connection;
    }

    /** Returns the size of the WAL file. */
    public long walBytes() {
        try {
            return Files.size(wal);
        } catch (IOException e) {
            throw new StorageException("cannot read the size of " + wal, e);
        }
    }

    /** Syncs the WAL. Opening and closing it is harmless: SQLite keeps no locks on that file. */
    void syncWal() throws IOException {
        try (FileChannel open = FileChannel.open(wal, StandardOpenOption.WRITE)) {
            open.force(false);
        }
    }

    /** Syncs the main file. */
    void syncFile() throws IOException {
        channel.force(false);
    }

    /** Closes the readers, then the writer. As the last connection, the writer checkpoints the WAL and deletes it. */
    @Override
    public void close() {
        pins.forEach(PinnedFile::close);
        readers.close();
        closeWriter();
        closeChannel();
    }

    /**
     * Closes the database without a WAL checkpoint. The write connection is closed before the read-only connections:
     * SQLite checkpoints when the last connection closes, unless that connection is read-only.
     */
    public void abandon() {
        pins.forEach(PinnedFile::close);
        closeWriter();
        readers.close();
        closeChannel();
    }

    private void closeWriter() {
        try {
            writer.close();
        } catch (SQLException e) {
            throw StorageException.of("closing " + file, e);
        }
    }

    private void closeChannel() {
        try {
            channel.close();
            RandomAccessFile bytes = pinnedBytes;
            if (bytes != null) {
                bytes.close();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close " + file, e);
        }
    }
}
