package io.quorlite.sql;

import io.quorlite.command.SqlRound;
import io.quorlite.command.SqlTransaction;
import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.sqlite.Checkpointer;
import io.quorlite.sqlite.DatabasePages;
import io.quorlite.sqlite.ReadConnection;
import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One database on this member: committed rounds change it, and one that this member makes waits in it for its place in the log.
 * Belongs to whoever has the turn to write; not thread-safe.
 */
final class SqlReplica implements AutoCloseable {
    /** What a commit writes at least, and about what a row adds. */
    private static final long COMMIT_BYTES = 2L * DatabasePages.BYTES;

    private static final long ROW_BYTES = 256;

    /** There may be a thousand databases, each with several readers; the system's own cache has their pages, too. */
    private static final SqliteDatabase.Caches CACHES = new SqliteDatabase.Caches(4 << 10, 1 << 10);

    private final long id;
    private final SqliteDatabase<SqlReader> database;
    private final SqlWriter writer;
    private final Checkpointer checkpointer;
    private volatile RoundPosition position;
    private long changesBefore;
    private long walBefore;
    private @Nullable OwnRound own;
    private @Nullable SqlRound sealed;
    private @Nullable SqliteError refused;
    private long overruledTerm;
    private LongConsumer length = bytes -> {};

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
     * Opens the database, which is made where it is missing.
     *
     * @param threads move what is committed into the file
     * @param fatal hears of an error on another thread, after which the member must stop
     */
    static SqlReplica open(Path file, long id, Executor threads, Consumer<Throwable> fatal) throws IOException {
        SqliteDatabase<SqlReader> database = SqliteDatabase.open(file, new SqlTables(), 0, CACHES);
        try {
            SqlWriter.sortBeside(file, database.writer());
            return new SqlReplica(id, database, new SqlWriter(database.writer()), threads, fatal);
        } catch (SQLException e) {
            database.close();
            throw StorageException.of("preparing " + file, e);
        }
    }

    /** @param told how many bytes its pages have: now, and after each commit before any client hears of that */
    void tellLength(LongConsumer told) throws SQLException {
        length = told;
        told.accept(writer.bytes());
    }

    /** How far it is, without what this member's own round did. */
    RoundPosition position() {
        return position;
    }

    SqliteDatabase<SqlReader> database() {
        return database;
    }

    SqlWriter writer() {
        return writer;
    }

    /** The round that this member makes; null for none. */
    @Nullable OwnRound own() {
        return own;
    }

    OwnRound begin(long timeMillis) throws SQLException {
        return begin(timeMillis, false);
    }

    /** @param withoutKeys whether foreign keys do not matter in it */
    OwnRound begin(long timeMillis, boolean withoutKeys) throws SQLException {
        if (own != null) {
            throw new IllegalStateException("a round is open");
        }
        OwnRound begun = OwnRound.begin(writer, id, position, timeMillis, withoutKeys);
        own = begun;
        return begun;
    }

    /** Undoes the round that this member makes, if there is one. */
    void undo() {
        if (own != null) {
            own = null;
            sealed = null;
            writer.rollback();
        }
    }

    /** Ends the round that this member makes: from now on the log decides. */
    SqlRound seal() {
        if (own == null) {
            throw new IllegalStateException("no round is open");
        }
        SqlRound ended = own.sealed();
        sealed = ended;
        return ended;
    }

    /** What a committed round did here. */
    enum Met {
        /** Nothing: it was made on another state than this one, and does nothing on any member. */
        STALE,
        /** It is the one that this member made. */
        OWN,
        /** It is another's. One that this member was making is undone. */
        OTHER
    }

    /** Whether a committed round has an effect: it was made on what this database is now. */
    boolean follows(SqlRound round) {
        return round.sequence() == position.sequence() + 1 && round.baseHash() == position.hash();
    }

    /**
     * Does what a committed round says, which for this member's own is done.
     *
     * @throws DivergedException if it did something else here than on its leader; nothing is kept of it
     */
    Met meet(SqlRound round, long index, long term) throws DivergedException {
        return LargeStack.call(() -> apply(round, index, term));
    }

    private Met apply(SqlRound round, long index, long term) throws DivergedException {
        refused = null;
        if (!follows(round)) {
            return Met.STALE;
        }
        boolean isOwn = sealed != null && sealed.isSame(round);
        if (!isOwn) {
            undo();
            run(round, term);
        }
        own = null;
        sealed = null;
        refused = commit(round, index, term);
        return isOwn ? Met.OWN : Met.OTHER;
    }

    /** What the commit of the last round refused, on all members alike; null where it went well. */
    @Nullable SqliteError refused() {
        return refused;
    }

    /** Most members got something else than the leader of {@code term}: its rounds are done, and its results are none to go by. */
    void overruleResultsOf(long term) {
        overruledTerm = term;
    }

    private void run(SqlRound round, long term) throws DivergedException {
        long hash = 0;
        boolean roomless = false;
        writer.setRepeatable(true);
        try {
            writer.begin(round.withoutKeys());
            List<SqlTransaction> transactions = round.transactions();
            hash = TransactionRun.all(writer, position.hash(), round.timeMillis(), transactions);
            writer.schemaChanged();
            if (hash == round.resultHash() || (term == overruledTerm && !writer.isEnding())) {
                return;
            }
        } catch (SQLException e) {
            SqliteError error = SqliteError.of(e);
            boolean ended = error.isInterrupt() && writer.isEnding();
            roomless = error.isFull() || error.isInterrupt() && !ended && writer.isDiskSpent();
            if (error.isMachines() && !ended && !roomless) {
                throw StorageException.of("applying a round", e);
            }
            hash = 0; // a constraint ended what it had not ended on the leader, or nobody waits for it any more
        } finally {
            writer.setRepeatable(false);
        }
        writer.rollback();
        if (writer.isEnding()) {
            throw new EndedException();
        }
        if (roomless) {
            var unusedWhereReadersGoOn =
                    checkpointer.giveBack(); // what it wrote up to there is still in the WAL's file
            throw new RoomlessException();
        }
        throw new DivergedException(id, new ResultDifference(round.sequence(), term, round.resultHash(), hash));
    }

    /** The database is being closed, and the round that was under way comes again from the log. */
    static final class EndedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        EndedException() {
            super("the database is being closed", null, false, false);
        }
    }

    /** This member's disk has no room for what a round does. Nothing is kept of it; it may be done when there is more. */
    static final class RoomlessException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RoomlessException() {
            super("the disk has no room for a round", null, false, false);
        }
    }

    private @Nullable SqliteError commit(SqlRound round, long index, long term) {
        RoundPosition reached = position.next(round.resultHash(), index, term);
        SqliteError refused = null;
        try {
            try {
                writer.write(reached);
                long bytes = writer.bytes(); // now: afterwards it would take a transaction of its own
                writer.commit();
                length.accept(bytes);
            } catch (SQLException e) {
                refused = SqliteError.of(e);
                if (refused.isMachines()) {
                    throw e;
                }
                reached = skip(round, refused, index, term);
            }
        } catch (SQLException e) {
            throw StorageException.of("committing a round", e);
        }
        position = reached;
        committed();
        return refused;
    }

    /** Lets the WAL be moved into the file when there is enough of it. */
    private void committed() {
        try {
            long changes = writer.totalChanges();
            long wal = database.walBytes();
            long estimated = COMMIT_BYTES + (changes - changesBefore) * ROW_BYTES;
            // Rows may be much larger, which shows where the WAL has to grow for them.
            checkpointer.batchCommitted(1, Math.max(estimated, wal - walBefore));
            changesBefore = changes;
            walBefore = wal;
        } catch (SQLException e) {
            throw StorageException.of("counting changes", e);
        }
    }

    /** Makes durable what is committed. Any thread. */
    void persist() throws IOException {
        LargeStack.run(checkpointer::persist);
    }

    /** Records only the error of a commit that fails on every member, because of a deferred constraint or a virtual table that cannot write. */
    private RoundPosition skip(SqlRound round, SqliteError refused, long index, long term) throws SQLException {
        writer.rollback();
        ResultHash hash = new ResultHash(round.baseHash());
        hash.ended(refused.code(), 0);
        RoundPosition reached = position.next(hash.value(), index, term);
        writer.begin();
        writer.write(reached);
        writer.commit();
        return reached;
    }

    /** Lets go of it after an error of the disk. */
    void abandon() {
        checkpointer.close();
        // The last connection to close would move the WAL into the file, unless it is one that only reads.
        try (ReadConnection<SqlReader> last = database.openReader()) {
            closeWriter();
            database.abandon();
            last.reader().close();
        } catch (SQLException e) {
            throw StorageException.of("closing a reader", e);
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
