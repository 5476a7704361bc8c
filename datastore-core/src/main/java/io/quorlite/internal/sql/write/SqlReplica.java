package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.DivergedException;
import io.quorlite.internal.sql.common.ResultDifference;
import io.quorlite.internal.sql.common.ResultHash;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.statement.SqlReader;
import io.quorlite.internal.sql.statement.SqlTables;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.internal.storage.sqlite.Checkpointer;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The write side of an SQL database on this member. It applies committed commit groups (transactions that share one log
 * entry). On the leader, it keeps the group under construction in an open SQLite transaction until that group's log
 * entry is committed. Not thread-safe: only the holder of the write lock may use it.
 */
public final class SqlReplica implements AutoCloseable {
    /** The minimum number of bytes that a commit writes to the WAL: two pages. */
    private static final long COMMIT_BYTES = 2L * DatabasePages.BYTES;

    /** The estimated number of bytes that each changed row adds to the WAL. */
    private static final long ROW_BYTES = 256;

    /**
     * Small page caches: there may be a thousand databases with several readers each, and the operating system caches
     * the pages too.
     */
    private static final SqliteDatabase.Caches CACHES = new SqliteDatabase.Caches(4 << 10, 1 << 10);

    private final long id;
    private final SqliteDatabase<SqlReader> database;
    private final SqlWriter writer;
    private final Checkpointer checkpointer;
    private volatile CommitGroupPosition position;
    private long changesBefore;
    private long walBefore;
    private @Nullable OpenCommitGroup openGroup;
    private @Nullable CommitGroup sealed;
    private @Nullable SqliteError commitError;
    private long overruledTerm;
    private LongConsumer sizeListener = bytes -> {};

    private SqlReplica(
            long id, SqliteDatabase<SqlReader> database, SqlWriter writer, Executor threads, Consumer<Throwable> fatal)
            throws SQLException {
        this.id = id;
        this.database = database;
        this.writer = writer;
        this.position = writer.position();
        this.checkpointer = new Checkpointer(database, () -> position.appliedIndex(), threads, fatal);
    }

    /**
     * Opens the database, creating it if it is missing.
     *
     * @param threads the executor for checkpoints
     * @param fatal called with an error from a background checkpoint
     */
    public static SqlReplica open(Path file, long id, Executor threads, Consumer<Throwable> fatal) throws IOException {
        SqliteDatabase<SqlReader> database = SqliteDatabase.open(file, new SqlTables(), 0, CACHES);
        try {
            SqlWriter.setTempDirectory(file, database.writer());
            return new SqlReplica(id, database, new SqlWriter(database.writer()), threads, fatal);
        } catch (SQLException e) {
            database.close();
            throw StorageException.of("initializing " + file, e);
        }
    }

    /**
     * Registers a listener for the database size.
     *
     * @param listener called with the total bytes of all pages: now, and after each commit before clients are notified
     */
    public void setSizeListener(LongConsumer listener) throws SQLException {
        sizeListener = listener;
        listener.accept(writer.bytes());
    }

    /**
     * Returns the last commit group (a batch of SQL transactions) and log entry that are committed in this database. A
     * group that this member is still building or has only proposed is not included.
     */
    public CommitGroupPosition position() {
        return position;
    }

    public SqliteDatabase<SqlReader> database() {
        return database;
    }

    public SqlWriter writer() {
        return writer;
    }

    /**
     * Returns the commit group (a batch of SQL transactions) that this member is building or has proposed, or null if
     * there is none.
     */
    @Nullable OpenCommitGroup openGroup() {
        return openGroup;
    }

    OpenCommitGroup begin(long timeMillis) throws SQLException {
        return begin(timeMillis, false);
    }

    /**
     * Begins a commit group (a batch of SQL transactions).
     *
     * @param foreignKeysOff whether foreign keys are not enforced in it
     */
    OpenCommitGroup begin(long timeMillis, boolean foreignKeysOff) throws SQLException {
        if (openGroup != null) {
            throw new IllegalStateException("a commit group is already open");
        }
        OpenCommitGroup begun = OpenCommitGroup.begin(writer, id, position, timeMillis, foreignKeysOff);
        openGroup = begun;
        return begun;
    }

    /** Rolls back this member's uncommitted commit group (a batch of SQL transactions), if there is one. */
    void undo() {
        if (openGroup != null) {
            openGroup = null;
            sealed = null;
            writer.rollback();
        }
    }

    /**
     * Closes this member's commit group (a batch of SQL transactions) to further transactions, and returns the command
     * to propose.
     */
    CommitGroup seal() {
        if (openGroup == null) {
            throw new IllegalStateException("no commit group is open");
        }
        CommitGroup ended = openGroup.toCommand();
        sealed = ended;
        return ended;
    }

    /** The result of applying a commit group (a batch of SQL transactions) whose log entry is committed. */
    public enum ApplyResult {
        /**
         * The commit group (a batch of SQL transactions) had no effect, on any member, because its leader built it on
         * an outdated database state.
         */
        STALE,
        /**
         * This member built the commit group (a batch of SQL transactions) as the leader, so its statements had already
         * run and only needed an SQLite commit.
         */
        OWN,
        /**
         * This member ran the statements from the log entry, as a follower does. If it had an uncommitted commit group
         * (a batch of SQL transactions) of its own, it rolled that group back first.
         */
        OTHER
    }

    /**
     * Returns whether a commit group (a batch of SQL transactions) was built on this database's current state, and so
     * takes effect.
     */
    boolean follows(CommitGroup group) {
        return group.sequence() == position.sequence() + 1 && group.baseHash() == position.hash();
    }

    /**
     * Applies a commit group (a batch of SQL transactions) whose log entry is committed. If this member built the
     * group, its statements have already run, and only the SQLite commit remains. Otherwise the statements are run
     * first.
     *
     * @throws DivergedException if the results differ from the leader's; the group is then rolled back
     */
    public ApplyResult applyCommitted(CommitGroup group, long index, long term) throws DivergedException {
        return LargeStack.call(() -> apply(group, index, term));
    }

    private ApplyResult apply(CommitGroup group, long index, long term) throws DivergedException {
        commitError = null;
        if (!follows(group)) {
            return ApplyResult.STALE;
        }
        boolean isOwn = sealed != null && sealed.isSame(group);
        if (!isOwn) {
            undo();
            run(group, term);
        }
        openGroup = null;
        sealed = null;
        commitError = commit(group, index, term);
        return isOwn ? ApplyResult.OWN : ApplyResult.OTHER;
    }

    /**
     * Returns the error, such as a violated deferred constraint, with which SQLite's COMMIT rejected the last applied
     * commit group (a batch of SQL transactions). Returns null if the COMMIT succeeded. The error is the same on all
     * members.
     */
    @Nullable SqliteError commitError() {
        return commitError;
    }

    /**
     * Disables the result hash comparison for commit groups (batches of SQL transactions) from the Raft term
     * {@code term}. Used after a majority of members has found the results of that term's leader to be wrong.
     */
    public void overruleResultsOf(long term) {
        overruledTerm = term;
    }

    private void run(CommitGroup group, long term) throws DivergedException {
        long hash = 0;
        boolean diskFull = false;
        writer.setApplyingLog(true);
        try {
            writer.begin(group.foreignKeysOff());
            List<SqlTransaction> transactions = group.transactions();
            hash = TransactionRun.all(writer, position.hash(), group.timeMillis(), transactions);
            writer.schemaChanged();
            if (hash == group.resultHash() || (term == overruledTerm && !writer.isEnding())) {
                return;
            }
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            boolean ended = error.isInterrupt() && writer.isEnding();
            diskFull = error.isFull() || error.isInterrupt() && !ended && writer.isDiskFull();
            if (error.isMachineSpecific() && !ended && !diskFull) {
                throw StorageException.of("applying a commit group", e);
            }
            hash = 0; // no result: a constraint failed that had passed on the leader, or the database is closing
        } finally {
            writer.setApplyingLog(false);
        }
        writer.rollback();
        if (writer.isEnding()) {
            throw new ClosingException();
        }
        if (diskFull) {
            var unused = checkpointer.truncateWal(); // the rolled-back pages still take space in the WAL file
            throw new DiskFullException();
        }
        throw new DivergedException(id, new ResultDifference(group.sequence(), term, group.resultHash(), hash));
    }

    /**
     * Thrown if applying a commit group (a batch of SQL transactions) is interrupted because the database is closing.
     * The group is replayed from the log later.
     */
    public static final class ClosingException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ClosingException() {
            super("the database is being closed", null, false, false);
        }
    }

    /**
     * Thrown if the disk is too full to apply a commit group (a batch of SQL transactions). The group is rolled back,
     * and can be retried once space is free.
     */
    public static final class DiskFullException extends RuntimeException {
        private static final long serialVersionUID = 1;

        DiskFullException() {
            super("not enough disk space to apply a commit group (a batch of transactions)", null, false, false);
        }
    }

    private @Nullable SqliteError commit(CommitGroup group, long index, long term) {
        CommitGroupPosition reached = position.next(group.resultHash(), index, term);
        SqliteError commitFailure = null;
        try {
            try {
                writer.write(reached);
                // measure before the commit; afterwards the query would need a transaction of its own
                long bytes = writer.bytes();
                writer.commit();
                sizeListener.accept(bytes);
            } catch (SQLException e) {
                commitFailure = SqliteError.of(e);
                if (commitFailure.isMachineSpecific()) {
                    throw e;
                }
                reached = skip(group, commitFailure, index, term);
            }
        } catch (SQLException e) {
            throw StorageException.of("committing a commit group", e);
        }
        position = reached;
        committed();
        return commitFailure;
    }

    /** Reports a commit's estimated size to the checkpointer, which starts a checkpoint once enough has accumulated. */
    private void committed() {
        try {
            long changes = writer.totalChanges();
            long wal = database.walBytes();
            long estimated = COMMIT_BYTES + (changes - changesBefore) * ROW_BYTES;
            // Rows may be much larger than estimated, which shows if the WAL file grows.
            checkpointer.batchCommitted(1, Math.max(estimated, wal - walBefore));
            changesBefore = changes;
            walBefore = wal;
        } catch (SQLException e) {
            throw StorageException.of("counting changed rows", e);
        }
    }

    /** Makes all committed changes durable. May be called from any thread. */
    public void persist() throws IOException {
        LargeStack.run(checkpointer::persist);
    }

    /**
     * Rolls back a commit group (a batch of SQL transactions) whose SQLite COMMIT failed deterministically, for example
     * on a deferred constraint, and records the group as applied without changes. Returns the new position, whose hash
     * includes the error code.
     */
    private CommitGroupPosition skip(CommitGroup group, SqliteError commitFailure, long index, long term)
            throws SQLException {
        writer.rollback();
        ResultHash hash = new ResultHash(group.baseHash());
        hash.ended(commitFailure.code(), 0);
        CommitGroupPosition reached = position.next(hash.value(), index, term);
        writer.begin();
        writer.write(reached);
        writer.commit();
        return reached;
    }

    /** Closes the database after a disk error, without a checkpoint. */
    public void abandon() {
        checkpointer.close();
        // The last connection to close checkpoints the WAL unless it is read-only, so close a reader last.
        try (ReadConnection<SqlReader> last = database.openReader()) {
            closeWriter();
            database.abandon();
            last.reader().close();
        } catch (SQLException e) {
            throw StorageException.of("closing a read connection", e);
        }
    }

    @Override
    public void close() {
        undo();
        checkpointer.close();
        try {
            closeWriter();
        } finally {
            database.close();
        }
    }

    private void closeWriter() {
        try {
            writer.close();
        } catch (SQLException e) {
            throw StorageException.of("closing a database", e);
        }
    }
}
