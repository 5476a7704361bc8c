package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.ApplyPostponedException;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.SqlExtensions;
import io.quorlite.internal.sql.legacy.CommitGroupTable;
import io.quorlite.internal.sql.legacy.ContentHash;
import io.quorlite.internal.sql.legacy.StatementApplier;
import io.quorlite.internal.sql.legacy.StatementRecorder;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.pages.PageCapture;
import io.quorlite.internal.sql.pages.PageChecksums;
import io.quorlite.internal.sql.pages.PageStore;
import io.quorlite.internal.sql.pages.PageUpdate;
import io.quorlite.internal.sql.pages.WalCheckpoints;
import io.quorlite.internal.sql.statement.FileLimit;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.sql.statement.SqlReaders;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.sql.statement.WriterFlags;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;

/**
 * The write side of an SQL database on this member. On the leader, it runs commit groups in SQLite and captures their changes. On every member, it applies the groups that the
 * Raft log has committed. Not thread-safe: only the holder of the write lock may use it.
 */
public final class WritableReplica implements AutoCloseable {
    /** The suffix of the copy that a member keeps of a database that had diverged from the leader's when it was converted to page replication. */
    public static final String DIVERGED_SUFFIX = ".diverged";

    private static final Logger log = LoggerFactory.getLogger(WritableReplica.class);

    /** Small page caches: there may be a thousand databases with several readers each, and the operating system caches the pages too. */
    private static final SqliteDatabase.Caches CACHES = new SqliteDatabase.Caches(4 << 10, 1 << 10);

    /** The statement timeout in a cluster of version 0.2, where every member must execute each statement. */
    private static final long REPLICATED_STATEMENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** The number of times that a rebuilt database can be on the disk besides the original: as a file, in the Raft log, as staged chunks and in the WAL. */
    private static final int REBUILD_COPIES = 4;

    private final Path file;
    private final long id;
    private final ReplicaSettings settings;
    private final SqliteDatabase<SqlReader> database;
    private final PageStore pages;
    private final WalCheckpoints checkpoints;
    private final WriterFlags flags = new WriterFlags();
    private final WriteConnections connections;

    private volatile CommitGroupPosition position;
    private volatile long committedBytes;

    /** Whether the database is replicated by pages, so that its file is identical on all members. */
    private boolean converted;

    private boolean checkpointDue;
    private @Nullable OpenCommitGroup openGroup;
    private @Nullable SealedGroup sealed;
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
        CommitGroupPosition stamped = pages.position();
        this.converted = stamped != null;
        this.position = stamped != null ? stamped : CommitGroupTable.read(database.writer());
        this.committedBytes = (long) pages.pageCount() * pages.pageBytes();
        this.checkpoints = new WalCheckpoints(pages, database.writer(), threads, failures);
        SqlWriter.setTempDirectory(file, database.writer());
        this.connections = new WriteConnections(this::openWriter);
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
            pages = PageStore.open(file, checksums);
            WritableReplica replica = new WritableReplica(file, id, settings, database, pages, threads, failures);
            opened = true;
            return replica;
        } catch (SQLException e) {
            throw StorageException.of("initializing " + file, e);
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
        SQLiteConnection connection = database.openAnotherWriter();
        try {
            SqlWriter writer = new SqlWriter(connection, settings.extensions(), flags);
            writer.limitStatements(() -> format() == GroupFormat.STATEMENTS
                    ? Math.min(REPLICATED_STATEMENT_NANOS_MAX, settings.statementNanosMax())
                    : settings.statementNanosMax());
            writer.limitFile(new FileLimit(connection, settings.quota(), id, settings.space()));
            // Allow temporary files of twice the database's size beyond the normal limit. A write needs a statement
            // journal, and CREATE INDEX sorts its whole table; both
            // must work even when the quota is reached.
            writer.limits().limitTempFiles(() -> settings.quota().tempBytesMax(settings.space()) + 2 * committedBytes);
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
                pages.readGate(),
                () -> position.sequence());
        abortOldReaders = readers::abortOld;
        return readers;
    }

    /**
     * Registers the listeners for the sizes of the files.
     *
     * @param size called with the total bytes of all pages: now, and after each commit before clients are notified
     * @param onWalTooLarge called after a checkpoint if readers have kept the WAL above {@link WalCheckpoints#WAL_BYTES_LIMIT}
     */
    public void setListeners(LongConsumer size, Runnable onWalTooLarge) {
        sizeListener = size;
        walTooLarge = onWalTooLarge;
        size.accept(committedBytes);
    }

    /** Returns the last commit group that this database has applied. A group that this member is still building or has only proposed is not included. */
    public CommitGroupPosition position() {
        return position;
    }

    /** Returns the write connection of the open commit group, or the shared one if no group is open. May be called from any thread. */
    public SqlWriter writer() {
        return connections.active();
    }

    public WriterFlags flags() {
        return flags;
    }

    WriteConnections connections() {
        return connections;
    }

    /** Returns the commit group that this member is building or has proposed, or null if there is none. */
    @Nullable OpenCommitGroup openGroup() {
        return openGroup;
    }

    private GroupFormat format() {
        return converted
                ? GroupFormat.CHANGED_PAGES
                : settings.replicatesPages().getAsBoolean() ? GroupFormat.ALL_PAGES : GroupFormat.STATEMENTS;
    }

    /**
     * Begins a commit group.
     *
     * @param foreignKeysOff whether foreign keys are not enforced in it
     * @param session selects the write connection
     */
    OpenCommitGroup begin(long timeMillis, boolean foreignKeysOff, DedicatedConnection session) throws SQLException {
        if (openGroup != null) {
            throw new IllegalStateException("a commit group is already open");
        }
        GroupFormat format = format();
        try {
            if (format == GroupFormat.STATEMENTS) {
                pages.exposeSqliteCommits();
            } else {
                pages.hideSqliteCommits();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare the WAL of " + file, e);
        }
        SqlWriter writer = connections.activate(session);
        try {
            OpenCommitGroup begun = new OpenCommitGroup(writer, id, position, format, timeMillis, foreignKeysOff);
            openGroup = begun;
            return begun;
        } catch (SQLException e) {
            writer.rollback();
            connections.deactivate(true);
            throw e;
        }
    }

    /** Returns the path at which a write may create a temporary database file. */
    Path temporaryFile() {
        return DatabaseFiles.sibling(file, ".vacuum.copy");
    }

    /** Returns whether the disk has space to replicate a rebuilt copy of the whole database. */
    boolean hasSpaceToRebuild() {
        return settings.space().freeBytes() / REBUILD_COPIES > committedBytes;
    }

    /** Returns the path at which to stage the upload with the given unique number. May be called from any thread. */
    Path uploadFile(long number) {
        return DatabaseFiles.sibling(file, ".import-" + Long.toHexString(number) + ".copy");
    }

    /** Throws unless a file of {@code bytes} bytes can be replicated in place of this database. May be called from any thread. */
    void requireImportPossible(long bytes) throws SqlFailure {
        if (!settings.replicatesPages().getAsBoolean()) {
            throw StatementRecorder.unsupported("importing pages");
        }
        settings.quota().requireSpace(id, bytes);
        long free = settings.space().freeBytes();
        if (free / REBUILD_COPIES < bytes) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_FULL.code,
                    "not enough free disk space on the leader: importing " + bytes + " bytes temporarily needs "
                            + REBUILD_COPIES + " times as much, and " + free + " bytes are available");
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
        if (openGroup != null) {
            boolean lost = sealed != null && sealed.isCommittedInSqlite();
            writer().rollback();
            try {
                endGroup(lost);
                checkpoints.rolledBack();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot truncate the WAL of " + file, e);
            } catch (SQLException e) {
                throw StorageException.of("discarding a commit group", e);
            }
        }
    }

    private void endGroup(boolean lost) throws IOException, SQLException {
        FileImage replacement = openGroup == null ? null : openGroup.replacement();
        openGroup = null;
        sealed = null;
        try (replacement) {
            connections.deactivate(lost);
        }
    }

    /** Closes this member's commit group to further transactions. Does no I/O. */
    SealedGroup seal() {
        SealedGroup ended = new SealedGroup(
                Objects.requireNonNull(openGroup, "no commit group is open"), this::capture, settings.space());
        sealed = ended;
        return ended;
    }

    private PageCapture capture(SealedGroup group) throws IOException, SQLException {
        SqlWriter writer = writer();
        CommitGroupPosition base = converted ? position : null;
        group.base = converted ? position.hash() : committedContentHash();
        FileImage replacement = group.group().replacement();
        if (replacement != null) {
            writer.rollback();
            return pages.captureReplacement(replacement, base);
        }
        try {
            return commitHidden(writer, base);
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            if (error.isMachineSpecific()) {
                throw e;
            }
            // Replicate an empty group. Its commit proves that this member was still the leader, and so that the error
            // is not based on stale data.
            group.commitError = error;
            writer.rollback();
            writer.begin();
            return commitHidden(writer, base);
        }
    }

    private PageCapture commitHidden(SqlWriter writer, @Nullable CommitGroupPosition base)
            throws IOException, SQLException {
        if (!converted) {
            LargeStack.run(() -> CommitGroupTable.drop(writer.connection()));
            writer.schemaChanged();
        }
        return pages.capture(writer::commit, base);
    }

    /** Returns the {@link ContentHash} of the committed rows, or 0 if the database is new. */
    private long committedContentHash() throws SQLException {
        return position.sequence() == 0
                ? 0
                : LargeStack.call(() -> {
                    try (SqlWriter reading = openWriter()) {
                        return ContentHash.of(reading);
                    }
                });
    }

    /** Returns whether a commit group was built on this database's current state, and so takes effect. */
    boolean follows(SqlEntry last) {
        return last.sequence() == position.sequence() + 1;
    }

    /**
     * Applies the next commit group, whose last log entry is committed. Rolls back any other group that this member has open.
     *
     * @param earlierChunks the pages of the group's earlier log entries
     * @return the error with which SQLite rejected the commit of this member's own group; null if there is none
     * @throws CorruptDatabaseException if this database differs from the leader's; it is then unchanged
     * @throws ApplyPostponedException if the disk is full or the database is closing
     */
    @Nullable SqliteError applyCommitted(SqlEntry last, Chunks earlierChunks, long index, long term) {
        SealedGroup own = sealed != null && sealed.awaits(last) ? sealed : null;
        if (own == null) {
            undo();
        }
        try {
            SqliteError error = own == null ? null : own.commitError;
            if (last instanceof PageChunk chunk) {
                applyPages(chunk, earlierChunks, own != null, index);
            } else {
                error = applyStatements((CommitGroup) last, own != null, index, term);
            }
            if (own != null) {
                endGroup(false);
            }
            long bytes = (long) pages.pageCount() * pages.pageBytes();
            checkpointDue = checkpoints.committed()
                    || bytes < committedBytes // only a checkpoint shrinks the file
                    || isCheckpointOverdue();
            committedBytes = bytes;
            sizeListener.accept(bytes);
            return error;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to the WAL of " + file, e);
        } catch (SQLException e) {
            throw StorageException.of("applying a commit group", e);
        }
    }

    private void applyPages(PageChunk last, Chunks earlierChunks, boolean isOwn, long index)
            throws IOException, SQLException {
        PageChunk.Commit commit = Objects.requireNonNull(last.commit());
        if (!commit.converts() && (!converted || commit.base() != position.hash())) {
            throw diverged(last);
        }
        if (!isOwn) { // the leader checked its disk space while the statements ran
            // Each added page takes disk space twice: in the WAL and in the database file.
            if ((long) commit.pageCount() * pages.pageBytes() - committedBytes
                    > settings.space().freeBytes() / 2) {
                throw new ApplyPostponedException(true);
            }
            if (commit.converts() && commit.base() != 0) {
                keepIfDiverged(commit.base());
            }
        }
        CommitGroupPosition reached = position.next(commit.checksum(), index, 0);
        try {
            PageUpdate update = pages.update(commit.converts() ? null : position, commit.pageCount());
            for (byte[] chunk = earlierChunks.next(); chunk != null; chunk = earlierChunks.next()) {
                if (flags.isEnding() || !isOwn && settings.space().isExhausted()) {
                    throw new ApplyPostponedException(!flags.isEnding());
                }
                update.add(chunk);
            }
            update.add(last.pages().unsafeArray());
            update.commit(reached, () -> position = reached);
        } catch (ApplyPostponedException e) {
            checkpoints.rolledBack();
            throw e;
        }
        converted = true;
        if (commit.changesSchema()) {
            connections.shared().schemaChanged();
        }
    }

    private static CorruptDatabaseException diverged(SqlEntry command) {
        return new CorruptDatabaseException(
                "the leader built commit group " + command.sequence() + " on a different database state");
    }

    /** Keeps a copy of this member's database if its rows differ from the leader's, which are about to replace them. */
    private void keepIfDiverged(long leaderHash) throws IOException, SQLException {
        if (committedContentHash() != leaderHash) {
            Path kept = DatabaseFiles.sibling(file, DIVERGED_SUFFIX);
            Files.deleteIfExists(kept);
            pages.copyTo(kept);
            log.error(
                    "the SQL database {} has other rows than the leader's, and is replaced by the leader's as it is converted to page replication; this member's previous data is kept in {}",
                    Long.toHexString(id),
                    kept);
        }
    }

    private @Nullable SqliteError applyStatements(CommitGroup group, boolean isOwn, long index, long term)
            throws IOException, SQLException {
        if (converted || group.baseHash() != position.hash()) {
            throw diverged(group);
        }
        if (!isOwn) {
            pages.exposeSqliteCommits();
            try {
                StatementApplier.execute(writer(), group);
            } catch (ApplyPostponedException e) {
                checkpoints.rolledBack();
                throw e;
            }
        }
        StatementApplier.Committed committed = pages.commitInSqlite(() -> {
            StatementApplier.Committed done = StatementApplier.commit(writer(), group, index, term);
            position = done.position();
            return done;
        });
        return committed.error();
    }

    /** Returns whether {@link #checkpoint} should run after the group that was applied last. */
    boolean isCheckpointDue() {
        return checkpointDue;
    }

    /** Returns whether the WAL needs a checkpoint without a further commit. May be called from any thread. */
    public boolean isCheckpointOverdue() {
        return checkpoints.isOverdue(settings.space().freeBytes());
    }

    /** Returns the size of the WAL if the last checkpoint could not empty it, or else 0. May be called from any thread. */
    public long retainedWalBytes() {
        return checkpoints.retainedBytes();
    }

    /** Checkpoints the WAL, and aborts the readers that keep it above a limit. No commit group may be open. */
    void checkpoint() {
        checkpointDue = false;
        try {
            if (!checkpoints.checkpoint()) {
                return;
            }
            if (checkpoints.isAboveHardLimit(committedBytes, settings.space().freeBytes())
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

    /** Makes all committed changes durable. May be called from any thread. */
    public void persist() throws IOException {
        checkpoints.persist();
    }

    /** Writes a byte-exact copy of the committed database to {@code target}, which must not exist. May be called from any thread. */
    public void copyTo(Path target) throws IOException {
        pages.copyTo(target);
    }

    /** Closes the database after a disk error, without a checkpoint. */
    public void abandon() {
        pages.stop();
        checkpoints.close();
        // The last connection to close checkpoints the WAL unless it is read-only, so close a reader last.
        try (pages;
                ReadConnection<SqlReader> last = database.openReader()) {
            connections.close();
            database.abandon();
            last.reader().close();
        } catch (IOException | SQLException e) {
            throw new StorageException("cannot close " + file, e);
        }
    }

    @Override
    public void close() {
        pages.stop();
        checkpoints.close();
        try (pages;
                database) {
            undo();
            connections.close();
        } catch (IOException | SQLException e) {
            throw new StorageException("cannot close " + file, e);
        }
    }
}
