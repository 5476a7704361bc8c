package io.quorlite.internal.storage.sqlite;

import io.quorlite.internal.support.DaemonThreads;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * Checkpoints SQLite's WAL into the database file on a background thread with its own connection, and syncs both files
 * on demand.
 *
 * <p>It syncs often and in small amounts, because a large sync would occupy the disk and delay the Raft log's sync,
 * which every write waits for. In particular, it syncs the WAL between checkpoints, unless writes arrive one at a time.
 *
 * <p>A passive checkpoint blocks no reader or writer. While checkpoints keep up, SQLite resets the WAL automatically.
 * Under steady load there are always newer frames, so the WAL grows until the writer thread completes a checkpoint
 * itself, between two transactions. It does so right after a passive checkpoint, when little is left to copy. The WAL
 * is reset but not truncated, to avoid allocating its blocks again.
 *
 * <p>Thread-safe; only the writer thread may call {@link #batchCommitted}.
 */
public final class Checkpointer implements AutoCloseable {
    /** The number of written bytes that triggers a sync of the WAL. */
    private static final long WAL_SYNC_BYTES = 256 << 10;

    /** The number of written bytes that triggers a passive checkpoint. */
    private static final long PASSIVE_BYTES = 1L << 20;

    /**
     * The number of written bytes that triggers a passive checkpoint under light load, when each commit holds only one
     * or two writes. Under such load, a checkpoint delays only about one write, however long the checkpoint takes.
     * Rare, long checkpoints therefore delay the fewest writes. Under heavy load many writes wait for each checkpoint,
     * and the lower {@link #PASSIVE_BYTES} applies.
     */
    private static final long PASSIVE_BYTES_OF_SMALL_BATCHES = 16L << 20;

    /**
     * The mean number of bytes written per batch of log entries below which the load counts as light. It is the two
     * pages that every batch writes, plus 4 KiB.
     */
    private static final long SMALL_BATCH_BYTES = 2L * DatabasePages.BYTES + (4 << 10);

    /**
     * The mean number of log entries per applied batch below which writes count as sequential, that is, as arriving one
     * at a time. The WAL is then not synced between checkpoints. Such syncs would delay one in 20 writes of a
     * sequential client, whereas checkpoints alone delay fewer than one in 500.
     */
    private static final double SEQUENTIAL_BATCH_ENTRIES = 1.25;

    /** The WAL size at which it is reset after a passive checkpoint, unless a reader prevents that. */
    public static final long WAL_BYTES_MAX = 32L << 20;

    /**
     * The WAL size above which the writer thread blocks to run a checkpoint itself, and waits longer than usual for
     * readers so that it can reset the WAL.
     */
    private static final long WAL_BYTES_LIMIT = WAL_BYTES_MAX * 3 / 2;

    /** The WAL size at which the writer blocks for a checkpoint if the disk is nearly full. */
    public static final long WAL_BYTES_LOW_DISK = 4L << 20;

    /**
     * How long the writer thread waits for readers that still use the WAL before it resets the WAL. If they take
     * longer, the reset is retried later.
     */
    private static final int RESTART_WAIT_MILLIS = 2;

    private static final int RESTART_WAIT_MILLIS_AT_LIMIT = 50;
    private static final long RETRY_BYTES = WAL_BYTES_MAX / 4;

    /** The size of the header before each page in the WAL. */
    private static final long FRAME_HEADER_BYTES = 24;

    private final SqliteDatabase<?> database;
    private final LongSupplier appliedIndex;
    private final Consumer<Throwable> fatal;
    private final Connection connection;
    private final long frameBytes;
    private final WalResetGuard resetGuard;
    private final ExecutorService threads;

    /** Held during a checkpoint, because SQLite rejects a second concurrent one. */
    private final ReentrantLock running = new ReentrantLock();

    private final AtomicBoolean working =
            new AtomicBoolean(); // whether run() is scheduled or running; stays true after an error
    private volatile boolean wanted;
    private volatile boolean checkpointDue;
    private volatile boolean closed;
    private volatile boolean lowDiskSpace;

    /** Whether a passive checkpoint has just copied most of a large WAL, so that a reset is cheap. */
    private volatile boolean restartDue;

    /**
     * The WAL size at which to attempt the next WAL reset. Raised after a reader has blocked a reset, so that one long
     * read does not cause a failed attempt at every checkpoint.
     */
    private volatile long restartFromBytes = WAL_BYTES_MAX;

    /**
     * Whether the WAL still has the frames that accumulated while a {@link PinnedFile} or a long read blocked
     * checkpoints. They are too many for the writer thread to checkpoint itself.
     */
    private volatile boolean backlog;

    private final AtomicInteger longReads = new AtomicInteger();

    // used only by the writer thread
    private long bytesSincePassive;
    private long bytesSynced; // bytes written since the last passive checkpoint and already synced
    private long batchesSincePassive;
    private long entriesSincePassive;
    private long waitAtBytes = WAL_BYTES_LIMIT;

    /**
     * Creates a checkpointer with its own thread.
     *
     * @param appliedIndex supplies the index of the last log entry that is committed in the database
     * @param fatal called with an error on the checkpoint thread, after which the node must stop
     */
    public Checkpointer(SqliteDatabase<?> database, LongSupplier appliedIndex, Consumer<Throwable> fatal)
            throws SQLException {
        this(database, appliedIndex, fatal, Executors.newSingleThreadExecutor(DaemonThreads.named("checkpoint")));
    }

    private Checkpointer(
            SqliteDatabase<?> database, LongSupplier appliedIndex, Consumer<Throwable> fatal, ExecutorService threads)
            throws SQLException {
        this.database = database;
        this.appliedIndex = appliedIndex;
        this.fatal = fatal;
        this.connection = database.openCheckpointer();
        this.frameBytes = DatabasePages.bytes(connection) + FRAME_HEADER_BYTES;
        this.threads = threads;
        this.resetGuard = new WalResetGuard(connection.getMetaData().getDatabaseProductVersion());
    }

    /**
     * Turns low-disk-space mode on or off. Turning it on resets the WAL at once and truncates it if it is large; the
     * WAL then stays small. Only the writer thread may call this, between batches.
     */
    public void setLowDiskSpace(boolean enabled) {
        lowDiskSpace = enabled;
        if (enabled) {
            running.lock();
            restart(RESTART_WAIT_MILLIS_AT_LIMIT);
        }
    }

    /**
     * Checkpoints and truncates the WAL, which also releases unused space at the end of the database file. Later
     * batches grow the WAL again. Only the writer thread may call this, between batches.
     *
     * @return false if an older reader or a full disk prevented it
     */
    public boolean truncateWal() {
        running.lock();
        return restart(RESTART_WAIT_MILLIS_AT_LIMIT, true);
    }

    /**
     * Completes a checkpoint and then pins the database file: opens a read transaction that keeps the file from
     * changing. The order matters: if that transaction began first, the rest of the checkpoint could still change the
     * file. Only the writer thread may call this, between batches.
     *
     * @return null if an older reader or a full disk prevented the checkpoint
     * @throws IOException if the pin cannot be opened, which does not harm the database
     */
    public @Nullable PinnedFile pin() throws IOException {
        boolean oversized = database.walBytes()
                > WAL_BYTES_LIMIT; // truncate an oversized WAL: PinnedFile checks the WAL file's size
        running.lock();
        if (!restart(RESTART_WAIT_MILLIS_AT_LIMIT, oversized)) {
            return null;
        }
        try {
            return database.pin(() -> lowDiskSpace, this::unpinned);
        } catch (SQLException e) {
            StorageException failure = StorageException.of("pinning the database file", e);
            if (failure instanceof CorruptDatabaseException) {
                throw failure;
            }
            throw new IOException("cannot pin the database file: " + e.getMessage(), e);
        }
    }

    /**
     * Notes a read transaction that may last for a minute. Until the caller runs the result, the writer does not wait
     * for a WAL reset. The background thread then checkpoints the backlog.
     */
    public Runnable beginLongRead() {
        longReads.incrementAndGet();
        return () -> {
            unpinned();
            longReads.decrementAndGet();
        };
    }

    private void unpinned() {
        backlog = true;
        checkpointDue = true;
        try {
            wake();
        } catch (RejectedExecutionException e) {
            // The database is closing, which releases its pins.
        }
    }

    /**
     * Reports that a batch of {@code entries} log entries was committed and wrote about {@code bytes} bytes, which may
     * trigger a sync or checkpoint. Must not be called inside a transaction, because it may reset the WAL.
     */
    public void batchCommitted(long entries, long bytes) {
        committed(1, entries, bytes);
    }

    /**
     * Reports an SQLite commit that contained {@code batches} batches with {@code entries} log entries in total, and
     * wrote about {@code bytes} bytes. May trigger a sync or checkpoint. Must not be called inside a transaction,
     * because it may reset the WAL.
     */
    public void committed(long batches, long entries, long bytes) {
        resetGuard.committed();
        bytesSincePassive += bytes;
        batchesSincePassive += batches;
        entriesSincePassive += entries;
        // If held, a WAL reset would fail or block writes for long.
        boolean held = database.isPinned() || longReads.get() > 0 || backlog;
        if (restartDue && !held && running.tryLock()) { // if persist() holds the lock, the reset is tried later
            restartDue = false;
            long from = restartFromBytes;
            restartFromBytes = restart(RESTART_WAIT_MILLIS) ? WAL_BYTES_MAX : from + RETRY_BYTES;
        }
        boolean small = bytesSincePassive < batchesSincePassive * SMALL_BATCH_BYTES;
        if (bytesSincePassive < (small && !lowDiskSpace ? PASSIVE_BYTES_OF_SMALL_BATCHES : PASSIVE_BYTES)) {
            boolean sequential = small && entriesSincePassive < batchesSincePassive * SEQUENTIAL_BATCH_ENTRIES;
            if (!sequential && bytesSincePassive - bytesSynced >= WAL_SYNC_BYTES) {
                bytesSynced = bytesSincePassive;
                wake();
            }
            return;
        }
        bytesSincePassive = 0;
        bytesSynced = 0;
        batchesSincePassive = 0;
        entriesSincePassive = 0;
        long wal = database.walBytes();
        if (!held && wal >= (lowDiskSpace ? WAL_BYTES_LOW_DISK : waitAtBytes)) {
            running.lock();
            boolean restarted = restart(RESTART_WAIT_MILLIS_AT_LIMIT);
            waitAtBytes = restarted ? WAL_BYTES_LIMIT : wal + RETRY_BYTES;
            restartFromBytes = restarted ? WAL_BYTES_MAX : waitAtBytes;
        } else {
            checkpointDue = true;
            wake();
        }
    }

    private void wake() {
        wanted = true;
        if (working.compareAndSet(false, true)) {
            threads.execute(this::run);
        }
    }

    /**
     * Checkpoints the whole WAL and resets it, so that the next transaction writes from its start. The caller must hold
     * the lock {@link #running}, which this method releases.
     *
     * @return false if an older reader or a full disk prevented the reset
     */
    private boolean restart(int waitMillis) {
        return restart(waitMillis, false);
    }

    private boolean restart(int waitMillis, boolean forceTruncate) {
        SQLiteConnection writer = database.writer();
        try (Statement statement = writer.createStatement()) {
            boolean truncate = forceTruncate || (lowDiskSpace && database.walBytes() > 2 * WAL_BYTES_LOW_DISK);
            int busyMillis = writer.getBusyTimeout();
            writer.setBusyTimeout(waitMillis);
            try (ResultSet result =
                    statement.executeQuery("PRAGMA wal_checkpoint(" + (truncate ? "TRUNCATE" : "RESTART") + ")")) {
                return result.next() && result.getInt(1) == 0;
            } finally {
                writer.setBusyTimeout(busyMillis);
            }
        } catch (SQLException e) {
            throwUnlessDiskIsFull("resetting the WAL", e);
            return false;
        } finally {
            resetGuard.checkpointEnded();
            running.unlock();
        }
    }

    /** Runs the pending background work. Synchronized so that {@link #close} can wait for it. */
    private synchronized void run() {
        try {
            do {
                while (wanted && !closed) {
                    wanted = false;
                    work();
                }
                working.set(false);
            } while (wanted && !closed && working.compareAndSet(false, true));
        } catch (IOException | RuntimeException | Error e) {
            if (!closed) {
                fatal.accept(e);
            }
        }
    }

    private void work() throws IOException {
        if (!checkpointDue) {
            database.syncWal();
            return;
        }
        checkpointDue = false;
        boolean catchingUp = backlog;
        if (!catchingUp && (database.isPinned() || longReads.get() > 0)) {
            database.syncWal(); // until that reader ends, a checkpoint would sort the WAL but copy nothing
            return;
        }
        long frames = checkpoint();
        // Sync now, so that the writer thread has little to sync when it later resets the WAL.
        database.syncFile();
        restartDue = frames * frameBytes >= restartFromBytes;
        if (catchingUp) {
            backlog = false;
        }
    }

    /**
     * Makes all committed transactions durable.
     *
     * <p>A transaction committed before this call is in one of two places. If it is still in the WAL, syncing the WAL
     * makes it durable, because recovery replays the whole WAL. Otherwise the WAL has been reset since, which happens
     * only after a complete checkpoint has synced the WAL and then the database file. The sync here is explicit,
     * because a passive checkpoint that is held back by an old reader syncs nothing.
     *
     * @return the applied index that survives a power loss
     */
    public long persist() throws IOException {
        long durable = appliedIndex.getAsLong();
        checkpoint();
        database.syncWal();
        database.syncFile();
        return durable;
    }

    /**
     * Runs a passive checkpoint. Returns the number of frames in the WAL, checkpointed or not; 0 if the checkpoint was
     * skipped or the disk is full.
     */
    private long checkpoint() {
        running.lock();
        try {
            return resetGuard.allowsCheckpoint() ? runPassive() : 0;
        } finally {
            running.unlock();
        }
    }

    private long runPassive() {
        // not a reused statement, because the driver closes a prepared statement that has failed with SQLITE_FULL
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("PRAGMA wal_checkpoint(PASSIVE)")) {
            if (!result.next()) {
                throw new SQLException("PRAGMA wal_checkpoint returned no row");
            }
            return result.getLong(2);
        } catch (SQLException e) {
            throwUnlessDiskIsFull("checkpointing the WAL", e);
            return 0;
        } finally {
            resetGuard.checkpointEnded();
        }
    }

    /**
     * Tolerates a checkpoint that could not grow the database file. The WAL then keeps its frames, and a later
     * checkpoint copies them again. SQLite reports a failed sync with another code.
     */
    private static void throwUnlessDiskIsFull(String attempted, SQLException error) {
        if (error.getErrorCode() != SQLiteErrorCode.SQLITE_FULL.code) {
            throw StorageException.of(attempted, error);
        }
    }

    @Override
    public void close() {
        closed = true;
        awaitWork();
        running.lock(); // persist() may be running
        try {
            connection.close();
        } catch (SQLException e) {
            throw StorageException.of("closing the checkpoint connection", e);
        } finally {
            running.unlock();
        }
        threads.shutdown();
    }

    /**
     * Waits until {@link #run} has finished, simply by acquiring the same monitor. Does not deadlock if the checkpoint
     * thread itself closes the store after a fatal error, because the monitor is reentrant.
     */
    private synchronized void awaitWork() {}
}
