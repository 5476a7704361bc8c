package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.migration.sql.LegacyFormat;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.CommitGroupTable;
import io.quorlite.internal.sql.common.SpaceLedger.Use;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.pages.PageScrub;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.pages.WalCheckpoints;
import io.quorlite.internal.sql.statement.FileLimit;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.TableRoots;
import io.quorlite.internal.sql.statement.WriterFlags;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * The write side of an SQL database on this member. It owns the file, its connections and its checkpoints.
 * {@link GroupBuilder} builds the leader's commit groups, and {@link PageApplier} or {@link LegacyFormat} applies the
 * groups that the Raft log has committed. Not thread-safe: only the holder of the write lock may use it.
 */
public final class WritableReplica implements AutoCloseable {
    private static final AtomicLong TEMPORARY_FILES = new AtomicLong();

    /**
     * Small page caches: there may be a thousand databases with several readers each, and the operating system caches
     * the pages too.
     */
    private static final SqliteDatabase.Caches CACHES = new SqliteDatabase.Caches(4 << 10, 1 << 10);

    /**
     * The number of times that a rebuilt database can be on the disk besides the original: as a file, in the Raft log,
     * as staged chunks and in the WAL.
     */
    private static final int REBUILD_COPIES = 4;

    private final Path file;
    private final long id;
    private final ReplicaSettings settings;
    private final SqliteDatabase<SqlReader> database;
    private final PageStore pages;
    private final WalCheckpoints checkpoints;
    private final WriterFlags flags = new WriterFlags();
    private final WriteConnections connections;
    private final CommittedState committed;
    private final GroupSpace groupSpace;
    private final GroupBuilder builder;
    private final PageApplier applier;
    private final LegacyFormat legacy;
    private final long temporaryNumber = TEMPORARY_FILES.incrementAndGet();

    private volatile boolean hasHungReader;
    private boolean checkpointDue;
    private @Nullable TableRoots tableRoots; // null if the schema has changed
    private LongConsumer sizeListener = bytes -> {};
    private Runnable walTooLarge = () -> {};
    private Runnable abortOldReaders = () -> {};

    private WritableReplica(
            Path file,
            long id,
            ReplicaSettings settings,
            SqliteDatabase<SqlReader> database,
            PageStore pages,
            Executor threads,
            Consumer<Throwable> failures)
            throws IOException, SQLException {
        this.file = file;
        this.id = id;
        this.settings = settings;
        this.database = database;
        this.pages = pages;
        this.groupSpace = new GroupSpace(settings.space().ledger());
        this.checkpoints = new WalCheckpoints(pages, database.writer(), groupSpace.ledger(), threads, failures);
        checkpoints.recover();
        CommitGroupPosition stamped = pages.position();
        this.committed = new CommittedState(
                stamped != null ? stamped : CommitGroupTable.read(database.writer()),
                stamped != null,
                (long) pages.pageCount() * pages.pageBytes());

        SqlWriter.setTempDirectory(file, database.writer());
        this.connections = new WriteConnections(this::openWriter);
        this.legacy = new LegacyFormat(file, id, pages, this::openWriter);
        this.builder = new GroupBuilder(file, id, settings, pages, connections, committed, legacy, groupSpace);
        this.applier = new PageApplier(pages, committed, legacy, settings.space(), flags);
    }

    /**
     * Opens the database, creating it if it is missing.
     *
     * @param checksums the page checksums from the last time that the file was open, or an empty table
     * @param threads the executor for background syncs
     * @param failures called with an error from a background sync
     */
    public static WritableReplica open(
            Path file,
            long id,
            ReplicaSettings settings,
            PageChecksums checksums,
            Executor threads,
            Consumer<Throwable> failures)
            throws IOException {
        SqliteDatabase<SqlReader> database = SqliteDatabase.open(file, new SqlTables(settings.extensions()), 0, CACHES);
        PageStore pages = null;
        boolean opened = false;
        try {
            // The first read creates the WAL and the wal-index.
            var unusedVersion = SqliteDatabase.queryLong(database.writer(), "PRAGMA schema_version");
            pages = PageStore.open(file, checksums);
            WritableReplica replica = new WritableReplica(file, id, settings, database, pages, threads, failures);
            opened = true;
            return replica;
        } catch (SQLException e) {
            throw StorageException.ofOpening(file, e);
        } finally {
            if (!opened) {
                database.close();
                if (pages != null) {
                    pages.close();
                }
            }
        }
    }

    private SqlWriter openWriter() throws SQLException {
        if (pages.isStopped()) { // the path may name another file by now
            throw new SQLException("the database was closed on this member");
        }
        SQLiteConnection connection = database.openAnotherWriter();
        try {
            SqlWriter writer = new SqlWriter(connection, settings.extensions(), flags);
            writer.limitStatements(settings::statementNanosMax);
            writer.limitFile(new FileLimit(
                    writer, settings.quota(), id, settings.space(), groupSpace.reservation(), committed::bytes));
            writer.limits().limitDisk(groupSpace.ledger());
            // Allow temporary files of twice the database's size beyond the normal limit. A write needs a statement
            // journal, and CREATE INDEX sorts its whole table; both
            // must work even when the quota is reached.
            writer.limits()
                    .limitTempFiles(() -> settings.quota().tempBytesMax(settings.space()) + 2 * committed.bytes());
            return writer;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Creates the pool of read connections. */
    public SqlReaders newReaders() {
        SqlReaders readers = new SqlReaders(
                database,
                () -> settings.quota().tempBytesMax(settings.space()),
                groupSpace.ledger(),
                pages.readGate(),
                () -> position().sequence());
        abortOldReaders = readers::abortOld;
        return readers;
    }

    /**
     * Registers the listeners for the sizes of the files.
     *
     * @param size called with the total bytes of all pages: now, and after each commit before clients are notified
     * @param onWalTooLarge called after a checkpoint if readers have kept the WAL above
     *     {@link WalCheckpoints#WAL_BYTES_LIMIT}
     */
    public void setListeners(LongConsumer size, Runnable onWalTooLarge) {
        sizeListener = size;
        walTooLarge = onWalTooLarge;
        size.accept(committed.bytes());
    }

    /**
     * Returns the last commit group that this database has applied. A group that this member is still building or has
     * only proposed is not included.
     */
    public CommitGroupPosition position() {
        return committed.position();
    }

    /**
     * Returns the write connection of the open commit group, or the shared one if no group is open. May be called from
     * any thread.
     */
    public SqlWriter writer() {
        return connections.active();
    }

    /** Returns whether the database still is as release 0.5 or earlier restored it. May be called from any thread. */
    public boolean isRestoredWithoutChecksum() {
        return committed.isRestoredWithoutChecksum();
    }

    /** Reads all committed pages, and returns their checksum. May be called from any thread. */
    public long computeChecksum() throws IOException {
        return pages.computeChecksum();
    }

    long statementNanosMax() {
        return settings.statementNanosMax();
    }

    public WriterFlags flags() {
        return flags;
    }

    WriteConnections connections() {
        return connections;
    }

    /** Returns the commit group that this member is building or has proposed, or null if there is none. */
    @Nullable OpenCommitGroup openGroup() {
        return builder.openGroup();
    }

    /** Begins a commit group; see {@link GroupBuilder#begin}. */
    OpenCommitGroup begin(long timeMillis, boolean foreignKeysOff, DedicatedConnection session) throws SQLException {
        return builder.begin(timeMillis, foreignKeysOff, session);
    }

    Path file() {
        return file;
    }

    /** Returns a path for a temporary database file. A successor has another, which a hung VACUUM cannot delete. */
    Path temporaryFile() {
        return DatabaseFiles.sibling(file, ".vacuum-" + temporaryNumber + ".copy");
    }

    /** Returns the disk space needed to replicate a rebuilt copy of the whole database. */
    long rebuildBytes() {
        return REBUILD_COPIES * committed.bytes();
    }

    /** Returns the committed number of free pages that can be released in steps. May be called from any thread. */
    long freePages() {
        return committed.hasPageFormat() ? pages.freePages() : 0;
    }

    GroupSpace groupSpace() {
        return groupSpace;
    }

    /** Returns the path at which to stage the upload with the given unique number. May be called from any thread. */
    Path uploadFile(long number) {
        return DatabaseFiles.sibling(file, ".import-" + Long.toHexString(number) + ".copy");
    }

    /**
     * Throws unless a file of {@code bytes} bytes can be replicated in place of this database. May be called from any
     * thread.
     */
    void requireImportPossible(long bytes) throws SqlFailure {
        settings.quota().requireSpace(id, bytes);
        long free = Math.max(0, groupSpace.ledger().available(Use.GROWTH));
        if (free / REBUILD_COPIES < bytes) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_FULL.code,
                    "not enough free disk space: importing " + bytes + " bytes temporarily needs "
                            + REBUILD_COPIES + " times as much on each voter, and " + free + " bytes are available;"
                            + " drop a table or a database, or free disk space");
        }
    }

    SqlExtensions extensions() {
        return settings.extensions();
    }

    /** Opens a file whose pages are to replace this database, which must be empty unless {@code overwrite} is set. */
    FileImage openImport(Path source, boolean overwrite) throws SQLException, SqlFailure {
        if (!overwrite && !writer().isEmpty()) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_ERROR.code, "cannot import into a database that is not empty");
        }
        try {
            settings.quota().requireSpace(id, Files.size(source));
            FileImage image = FileImage.open(source, Files.size(source));
            if (image.pageBytes() != pages.pageBytes()) {
                image.close();
                throw SqlFailure.refused("cannot import pages of " + image.pageBytes()
                        + " bytes into a database with pages of " + pages.pageBytes() + " bytes");
            }
            return image;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + source, e);
        }
    }

    /** Rolls back this member's uncommitted commit group, if there is one. */
    void undo() {
        try {
            if (builder.rollback()) {
                checkpoints.rolledBack();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot truncate the WAL of " + file, e);
        } catch (SQLException e) {
            throw StorageException.of("discarding a commit group", e);
        }
    }

    /** Closes this member's commit group to further transactions. Does no I/O. */
    SealedGroup seal() {
        return builder.seal();
    }

    /**
     * Returns whether the commit group that ends with the log entry {@code last} is next in sequence. Only such a group
     * was built on this database's current state, and takes effect.
     */
    boolean follows(SqlEntry last) {
        return last.sequence() == position().sequence() + 1;
    }

    /**
     * Applies the next commit group, whose last log entry is committed. Rolls back any other group that this member has
     * open.
     *
     * @param earlierChunks the pages of the group's earlier log entries
     * @return the error with which SQLite rejected the commit of this member's own group; null if there is none
     * @throws CorruptDatabaseException if this database differs from the leader's; it is then unchanged
     * @throws ApplyPostponedException if the disk is full or the database is closing
     */
    @Nullable SqliteError applyCommitted(SqlEntry last, Chunks earlierChunks, long index, long term) {
        SealedGroup own = builder.proposedAs(last);
        if (own == null) {
            undo();
        }
        try {
            SqliteError error = own == null ? null : own.commitError;
            try {
                if (last instanceof PageChunk chunk) {
                    applier.apply(chunk, earlierChunks, own != null, index);
                    if (Objects.requireNonNull(chunk.commit()).changesSchema()) {
                        connections.shared().schemaChanged();
                        tableRoots = null;
                    }
                } else {
                    applyStatements((CommitGroup) last, index, term);
                }
            } catch (ApplyPostponedException e) {
                checkpoints.rolledBack();
                throw e;
            }
            if (own != null) {
                builder.applied();
            }
            long bytes = (long) pages.pageCount() * pages.pageBytes();
            checkpointDue = checkpoints.committed(bytes != committed.bytes())
                    || bytes < committed.bytes() // only a checkpoint shrinks the file
                    || isCheckpointOverdue();
            committed.resized(bytes);
            sizeListener.accept(bytes);
            return error;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to the WAL of " + file, e);
        } catch (SQLException e) {
            throw StorageException.of("applying a commit group", e);
        }
    }

    private void applyStatements(CommitGroup group, long index, long term) throws IOException, SQLException {
        if (committed.hasPageFormat() || group.baseHash() != position().hash()) {
            throw PageApplier.diverged(group);
        }
        legacy.apply(writer(), group, index, term, committed::statementsApplied);
    }

    /** Returns whether {@link #checkpoint} should run after the group that was applied last. */
    boolean isCheckpointDue() {
        return checkpointDue;
    }

    /** Returns whether the WAL needs a checkpoint without a further commit. May be called from any thread. */
    public boolean isCheckpointOverdue() {
        return checkpoints.isOverdue();
    }

    /**
     * Returns the size of the WAL if the last checkpoint could not empty it, or else 0. May be called from any thread.
     */
    public long retainedWalBytes() {
        return checkpoints.retainedBytes();
    }

    /** Checkpoints the WAL, and aborts the readers that keep it above a limit. No commit group may be open. */
    void checkpoint() {
        checkpointDue = false;
        try {
            if (!checkpoints.checkpoint() || hasHungReader) {
                return;
            }
            if (checkpoints.isAboveHardLimit(committed.bytes())
                    || settings.quota().isExceededByWal(checkpoints.retainedBytes())) {
                checkpoints.checkpointExclusively(abortOldReaders);
            } else if (checkpoints.retainedBytes() > WalCheckpoints.WAL_BYTES_LIMIT) {
                walTooLarge.run();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot checkpoint the WAL of " + file, e);
        } catch (SQLException e) {
            throw StorageException.of("checkpointing the WAL", e);
        }
    }

    /**
     * Sets whether a reader cannot be aborted. Waiting for it in checkpoints would only stall other clients. May be
     * called from any thread.
     */
    public void setHungReader(boolean hangs) {
        hasHungReader = hangs;
    }

    /** Makes all committed changes durable. May be called from any thread. */
    public void persist() throws IOException {
        checkpoints.persist();
    }

    /**
     * Returns the tables that the newest commit group has changed, or none if they are unknown. Called on the thread
     * that applies the log, without the write lock.
     *
     * @param only the group's only chunk, which has not changed the schema
     */
    public Set<String> changedTables(PageChunk only) {
        try {
            TableRoots known = tableRoots;
            if (known == null) {
                pages.readGate().lock();
                try {
                    known = LargeStack.call(() -> new TableRoots(database.writer()));
                } finally {
                    pages.readGate().unlock();
                }
                tableRoots = known;
            }
            return known.affectedBy(pages.changedRoots(only.pages().unsafeArray()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        } catch (SQLException e) {
            return Set.of(); // a listener must not stop the database, and its queries report the error
        }
    }

    /** Verifies the next pages, on the thread that applies the log. Returns whether the pass is complete. */
    public boolean scrub(PageScrub pass, long bytesMax) throws IOException {
        return pages.scrub(pass, bytesMax);
    }

    /** Copies the committed database to {@code target}. May be called from any thread. */
    public void copyTo(Path target) throws IOException {
        pages.copyTo(target);
    }

    /** Closes the database without a checkpoint, for example after a disk error. */
    public void abandon() {
        beginAbandoning().run();
    }

    /**
     * Returns the task that completes {@link #abandon}, once no statement runs any more. The task does not use the
     * file's path, so the file may be replaced or deleted first.
     */
    public Runnable beginAbandoning() {
        pages.stop();
        checkpoints.close();
        releaseSpace();
        // The last connection to close checkpoints the WAL unless it is read-only, so close a reader last.
        try {
            ReadConnection<SqlReader> last = database.openReader();
            return () -> closeBefore(last);
        } catch (RuntimeException e) {
            return () -> {
                try (pages) {
                    throw e;
                } catch (IOException closing) {
                    throw new StorageException("cannot close " + file, closing);
                }
            };
        }
    }

    private void closeBefore(ReadConnection<SqlReader> last) {
        try (pages;
                last) {
            connections.close();
            database.abandon();
            last.reader().close();
        } catch (IOException | SQLException e) {
            throw new StorageException("cannot close " + file, e);
        }
    }

    @Override
    public void close() {
        if (pages.isStopped()) {
            return;
        }
        boolean checkpointFits = false;
        try {
            checkpointFits = checkpoints.reserve();
            if (!checkpointFits) {
                undo();
                persist();
            }
        } catch (IOException e) {
            throw new StorageException("cannot close " + file, e);
        } finally {
            if (checkpointFits) {
                closeWithCheckpoint();
            } else {
                abandon();
            }
        }
    }

    private void closeWithCheckpoint() {
        pages.stop();
        checkpoints.close();
        try (pages;
                database) {
            undo();
            connections.close();
        } catch (IOException | SQLException e) {
            throw new StorageException("cannot close " + file, e);
        } finally {
            releaseSpace();
        }
    }

    private void releaseSpace() {
        groupSpace.release();
        checkpoints.releaseSpace();
    }
}
