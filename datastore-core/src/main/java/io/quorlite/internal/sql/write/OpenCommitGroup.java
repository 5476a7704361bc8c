package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.statement.SqlWriter;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The commit group that the leader is building: client transactions that will share one Raft log entry. It holds the
 * finished transactions and at most one running transaction, all within one SQLite transaction. That SQLite transaction
 * is committed once the log entry is committed, and otherwise rolled back. Not thread-safe.
 */
public final class OpenCommitGroup {
    static final int TRANSACTIONS_MAX = 256;
    public static final long BYTES_MAX = 1 << 20;

    /**
     * The number of transactions that end without changes after which a commit group (a batch of SQL transactions)
     * admits no more. Such transactions add nothing to the group's size, but delay the commit of those that are already
     * waiting in it.
     */
    static final int EMPTY_TRANSACTIONS_MAX = 32;

    /**
     * The total statement execution time after which a commit group (a batch of SQL transactions) admits no more
     * transactions. This limits the work to redo: interrupting a statement rolls back the shared SQLite transaction,
     * and all of the group's transactions must then be replayed.
     */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final SqlWriter writer;
    private final long database;
    private final CommitGroupPosition base;
    private final long timeMillis;
    private final List<SqlTransaction> finished = new ArrayList<>();
    private final boolean foreignKeysOff;
    private boolean exclusive;
    private long hash;
    private long bytes;
    private long nanos;
    private int emptyTransactions;
    private @Nullable LeaderTransaction current;

    private OpenCommitGroup(
            SqlWriter writer,
            long database,
            CommitGroupPosition base,
            long timeMillis,
            boolean exclusive,
            boolean foreignKeysOff) {
        this.writer = writer;
        this.database = database;
        this.base = base;
        this.timeMillis = timeMillis;
        this.exclusive = exclusive;
        this.foreignKeysOff = foreignKeysOff;
        this.hash = base.hash();
    }

    /**
     * Begins a commit group (a batch of SQL transactions), and its SQLite transaction, on a database that has applied
     * the log up to {@code base}.
     *
     * @param disableForeignKeys whether foreign keys are not enforced; such a group holds only one transaction
     */
    static OpenCommitGroup begin(
            SqlWriter writer, long database, CommitGroupPosition base, long timeMillis, boolean disableForeignKeys)
            throws SQLException {
        writer.begin(disableForeignKeys);
        return new OpenCommitGroup(
                writer, database, base, timeMillis, disableForeignKeys || writer.hasDeferredKeys(), disableForeignKeys);
    }

    /** Returns the leader's wall-clock time at the start of the group. */
    long timeMillis() {
        return timeMillis;
    }

    /** Returns the cumulative hash of all statement results up to and including the last finished transaction. */
    long hash() {
        return hash;
    }

    /** Returns whether the group admits no more transactions. */
    boolean isFull() {
        return exclusive
                || size() >= TRANSACTIONS_MAX
                || bytes >= BYTES_MAX
                || nanos >= NANOS_MAX
                || emptyTransactions >= EMPTY_TRANSACTIONS_MAX;
    }

    /** Adds to the group's total execution time. */
    void addExecutionTime(long workNanos) {
        nanos += workNanos;
    }

    int size() {
        return finished.size();
    }

    /**
     * Returns whether this commit group (a batch of SQL transactions) is limited to one transaction, for example
     * because constraints are deferred to the commit.
     */
    boolean isExclusive() {
        return exclusive;
    }

    /** Returns whether foreign key enforcement is disabled in this commit group (a batch of SQL transactions). */
    boolean isForeignKeysOff() {
        return foreignKeysOff;
    }

    /**
     * Limits this commit group (a batch of SQL transactions) to the current transaction. Returns false if the group
     * already has a finished transaction.
     */
    boolean makeExclusive() {
        exclusive |= finished.isEmpty();
        return exclusive;
    }

    LeaderTransaction begin(long seed, SessionState sessionState) throws SQLException {
        if (current != null || exclusive && !finished.isEmpty()) {
            throw new IllegalStateException("the commit group cannot accept another transaction");
        }
        LeaderTransaction begun = new LeaderTransaction(writer, this, seed, sessionState);
        current = begun;
        return begun;
    }

    /**
     * Finishes the current transaction, and adds it to this commit group (a batch of SQL transactions) if it changed
     * anything.
     */
    void finish() throws SQLException {
        LeaderTransaction done = takeCurrent();
        if (writer.isDiscarding()) {
            return;
        }
        if (!done.hasChanged()) {
            emptyTransactions += finished.isEmpty() ? 0 : 1;
            writer.undo();
            return;
        }
        writer.release();
        finished.add(done.recorded());
        hash = done.hash();
        bytes += done.bytes();
    }

    /** Rolls back the current transaction. */
    void abandon() throws SQLException {
        LeaderTransaction undone = takeCurrent();
        if (writer.isDiscarding()) {
            return; // the whole group is about to be rolled back, if SQLite has not done so already
        }
        emptyTransactions += finished.isEmpty() ? 0 : 1;
        if (!undone.isRolledBack()) {
            writer.undo();
        }
        if (undone.hasChangedSchema()) {
            writer.schemaChanged();
        }
    }

    private LeaderTransaction takeCurrent() {
        LeaderTransaction taken = current;
        if (taken == null) {
            throw new IllegalStateException("the commit group has no open transaction");
        }
        current = null;
        return taken;
    }

    /**
     * Restores the SQLite transaction that this commit group's client transactions share, by rolling back and rerunning
     * their recorded statements. Needed after a failed or interrupted statement, for which SQLite may have rolled back
     * everything.
     */
    void rebuild() {
        if (writer.isDiscarding()) {
            return; // the whole group is about to be rolled back
        }
        writer.stack().invalidate(); // the statement that failed may have unloaded the schema
        LargeStack.run(this::replay);
    }

    private void replay() {
        try {
            writer.rollback();
            writer.begin(foreignKeysOff);
            requireSame(TransactionRun.all(writer, base.hash(), timeMillis, finished), hash);
            if (current != null && !current.isRolledBack()) {
                current.replay();
            }
        } catch (SQLException e) {
            throw new ReplayException(e);
        }
    }

    void requireSame(long replayedHash, long before) {
        if (replayedHash != before) {
            throw new ReplayException(new SQLException("replayed statements gave different results"));
        }
    }

    /**
     * Thrown if the leader cannot rerun the open commit group's statements, with the same results, after an SQLite
     * rollback. The group has not been proposed to Raft yet, so it is safe to discard.
     */
    static final class ReplayException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final SQLException reason;

        ReplayException(SQLException reason) {
            super("cannot replay the open commit group", reason);
            this.reason = reason;
        }

        SQLException reason() {
            return reason;
        }
    }

    /** Returns the command that replicates the finished transactions. */
    CommitGroup toCommand() {
        return new CommitGroup(
                database, base.sequence() + 1, base.hash(), hash, exclusive, foreignKeysOff, timeMillis, finished);
    }
}
