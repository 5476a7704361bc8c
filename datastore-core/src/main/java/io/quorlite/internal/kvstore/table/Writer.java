package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.DatabaseSize;
import io.quorlite.internal.storage.sqlite.PageCaches;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.ProcessCaches;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * Manages the key-value store's SQLite write transaction, and the applied index and revisions that are saved with it in
 * the {@code meta} table. Used only by the apply thread, except for {@link #size}, {@link #isUnsaved} and
 * {@link #isSaveDue}.
 *
 * <p>A transaction holds one batch of applied log entries or several small ones. Combining them reduces write
 * amplification: every commit rewrites the last history page, the meta page and often more, which is ten times the new
 * data for a single small write.
 *
 * <p>A failed batch stays open, so all later writes are rejected, because it is unknown what reached the disk. Earlier
 * batches in the same transaction are lost with it; the Raft log still has them all.
 */
public final class Writer implements ProcessCaches.Cache {
    /**
     * The estimated size, in bytes, at which the open SQLite transaction is committed instead of collecting more log
     * entries. A larger transaction would need more memory and take longer to commit.
     */
    private static final long TRANSACTION_BYTES = 256 << 10;

    /**
     * The estimated transaction size, in bytes, at or above which the periodic commit runs. Every commit also rewrites
     * three to five pages, so committing a smaller transaction would write mostly that overhead.
     */
    private static final long SAVE_DUE_BYTES = 32 << 10;

    /** The approximate size of a database row in bytes, excluding its key and value. */
    private static final int RECORD_BYTES = 64;

    /**
     * The size of SQLite's page cache. An appending writer rarely revisits a page, so a larger cache would only fill up
     * with old pages.
     */
    private static final int CACHE_KIB = 4 << 10;

    private final SQLiteConnection connection;
    private final Checksum checksum = new Checksum();
    private final PreparedStatement begin;
    private final PreparedStatement commit;
    private final PreparedStatement rollback;
    private final PreparedStatement writeMeta;
    private final DatabasePages pages;
    private @Nullable StorageException failure; // set when a commit fails; no further writes are allowed
    private boolean open; // whether a batch is open
    private boolean begun; // whether an SQLite transaction is open
    private long transactionBytes;
    private boolean urgent;
    private volatile boolean unsaved;
    private volatile boolean saveDue;

    private long clusterId;
    private long appliedIndex;
    private long appliedTerm;
    private long stateHash;
    private long revision;
    private long compactRevision;
    private long sweptRevision;
    private long records;
    private long recordSum;
    private long stagedBytes;

    private volatile DatabaseSize size;

    public Writer(SQLiteConnection connection, PositionRow meta) throws SQLException {
        this.connection = connection;
        // In auto-commit mode the JDBC driver tries a BEGIN for each statement. That BEGIN fails inside our own
        // transaction, and costs up to 5% of a put's time.
        connection.getConnectionConfig().setAutoCommit(false);
        begin = connection.prepareStatement("BEGIN IMMEDIATE");
        commit = connection.prepareStatement("COMMIT");
        rollback = connection.prepareStatement("ROLLBACK");
        writeMeta = MetaTable.prepareWrite(connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA cache_size = -" + CACHE_KIB);
        }
        pages = new DatabasePages(connection);
        clusterId = meta.clusterId();
        appliedIndex = meta.appliedIndex();
        appliedTerm = meta.appliedTerm();
        stateHash = meta.stateHash();
        revision = meta.revision();
        compactRevision = meta.compactRevision();
        sweptRevision = meta.sweptRevision();
        records = meta.records();
        recordSum = meta.recordSum();
        size = measure();
        ProcessCaches.register(this);
    }

    @Override
    public void dropContent() {
        PageCaches.shrink(connection);
    }

    public SQLiteConnection connection() {
        return connection;
    }

    Checksum checksum() {
        return checksum;
    }

    /**
     * Opens a batch of changes, and begins an SQLite transaction unless an earlier batch left one open.
     *
     * @throws StorageException if the transaction cannot begin, or if an earlier commit on any thread failed
     */
    public void begin() {
        if (failure != null) {
            throw failure;
        }
        if (open) {
            throw new IllegalStateException("cannot begin a write batch: another batch is open or has failed");
        }
        open = true;
        if (begun) {
            return;
        }
        begun = true;
        try {
            begin.execute();
        } catch (SQLException e) {
            throw StorageException.of("beginning a transaction", e);
        }
    }

    public void requireOpen() {
        if (!open) {
            throw new IllegalStateException("no write batch is open");
        }
    }

    /** Returns whether the transaction is large enough to be committed at the end of the open batch. */
    public boolean isFull() {
        return transactionBytes >= TRANSACTION_BYTES;
    }

    /** Ends the batch without committing. The next batch continues in the same transaction. */
    public void endBatch() {
        requireOpen();
        open = false;
        unsaved = true;
        saveDue = urgent || transactionBytes >= SAVE_DUE_BYTES;
    }

    /**
     * Marks the SQLite transaction as {@linkplain #isSaveDue due for a commit} after the open batch, however small the
     * transaction is.
     */
    public void saveSoon() {
        urgent = true;
    }

    /** Returns whether the finished batches are large or urgent enough for a commit. Any thread may call it. */
    public boolean isSaveDue() {
        return saveDue;
    }

    /** Returns whether any finished batch is not yet committed in SQLite. Any thread may call it. */
    public boolean isUnsaved() {
        return unsaved;
    }

    /**
     * Commits the SQLite transaction that earlier batches of changes left open. Does nothing while a batch is open or
     * after one has failed.
     *
     * @return whether there was anything to commit
     */
    public boolean save() {
        if (open || !begun) {
            return false;
        }
        open = true;
        commit();
        return true;
    }

    /** Prevents any further commit. */
    public void abandon() {
        open = true;
    }

    /** Writes the applied index and revisions to the {@code meta} table, and commits the SQLite transaction. */
    public void commit() {
        requireOpen();
        try {
            MetaTable.write(writeMeta, checksum, meta());
            commit.execute();
            size = measure();
        } catch (SQLException e) {
            StorageException failed = StorageException.of("committing a transaction", e);
            failure = failed;
            throw failed;
        }
        ended();
    }

    private void ended() {
        transactionBytes = 0;
        urgent = false;
        unsaved = false;
        saveDue = false;
        begun = false;
        open = false;
    }

    /**
     * Rolls back an SQLite transaction that turned out to be unnecessary, such as a defragmentation step that saved no
     * space. The transaction must contain only the current batch of changes. That batch must not have failed, and must
     * not have changed any value that is stored in the {@code meta} table.
     */
    public void rollback() {
        requireOpen();
        try {
            rollback.execute();
        } catch (SQLException e) {
            throw StorageException.of("rolling back a transaction", e);
        }
        ended();
    }

    /** Returns the given number of free pages to the file system, as part of the open transaction. */
    public void releasePages(long pages) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // executeUpdate runs the pragma to completion; a single step would free only one page.
            statement.executeUpdate("PRAGMA incremental_vacuum(" + pages + ")");
        }
        shrunk();
    }

    public PositionRow meta() {
        return new PositionRow(
                clusterId,
                appliedIndex,
                appliedTerm,
                stateHash,
                revision,
                compactRevision,
                sweptRevision,
                records,
                recordSum);
    }

    public void applied(long index, long term, long hash) {
        appliedIndex = index;
        appliedTerm = term;
        stateHash = hash;
    }

    public void clusterId(long id) {
        clusterId = id;
    }

    long revision() {
        return revision;
    }

    void revision(long main) {
        revision = main;
    }

    public long compactRevision() {
        return compactRevision;
    }

    void compactRevision(long main) {
        compactRevision = main;
    }

    public long sweptRevision() {
        return sweptRevision;
    }

    public void sweptRevision(long main) {
        sweptRevision = main;
    }

    /**
     * Adds an inserted row of about {@code bytes} bytes to the row count, the checksum sum and the estimated
     * transaction size.
     */
    void added(long recordChecksum, int bytes) {
        records++;
        wrote(RECORD_BYTES + bytes);
        recordSum += recordChecksum;
    }

    /** Adds {@code bytes} to the estimated size of the transaction. */
    void wrote(int bytes) {
        transactionBytes += bytes;
    }

    /** Subtracts a deleted row from the row count and the checksum sum. */
    public void removed(long recordChecksum) {
        records--;
        recordSum -= recordChecksum;
    }

    /**
     * Returns a hash of the stored content for comparison between members, or 0 while a compaction still has rows to
     * delete.
     *
     * <p>The hash is deliberately linear in the rows' checksums, so a wrong row shifts it by the same amount at every
     * revision. A hash that differs because of that row therefore cannot match by chance in a later comparison.
     */
    public long contentHash() {
        return sweptRevision < compactRevision ? 0 : 31 * (31 * recordSum + records) + revision;
    }

    /**
     * Sets the bytes that an online restore's backup occupies in the database. They are excluded from the in-use size
     * that {@link #size} reports.
     */
    void stagedBytes(long bytes) {
        stagedBytes = bytes;
    }

    /**
     * Notes that the SQLite transaction frees space. The transaction then counts as full and is committed at the end of
     * the current batch, so that {@link #size} reports the smaller size immediately.
     */
    public void shrunk() {
        transactionBytes = TRANSACTION_BYTES;
    }

    /** Returns the database size as of the last commit. Any thread may call it. */
    public DatabaseSize size() {
        return size;
    }

    public DatabasePages pages() {
        return pages;
    }

    private DatabaseSize measure() throws SQLException {
        DatabaseSize all = pages.size();
        return new DatabaseSize(all.totalBytes(), Math.max(0, all.inUseBytes() - stagedBytes));
    }
}
