package io.quorlite.sql;

import io.quorlite.command.SqlRound;
import io.quorlite.command.SqlStatement.Memory;
import io.quorlite.command.SqlTransaction;
import io.quorlite.jdbc.session.LargeStack;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The commit group that the leader is building: finished transactions and at most one open transaction, all within one
 * SQLite transaction. It is committed locally once its log entry is committed, and otherwise rolled back. Not
 * thread-safe.
 */
final class OwnRound {
    static final int TRANSACTIONS_MAX = 256;
    static final long BYTES_MAX = 1 << 20;

    /**
     * The maximum number of transactions that may join the group and change nothing, since they delay the finished
     * ones.
     */
    static final int FRUITLESS_MAX = 32;

    /**
     * The execution time after which the group admits no more transactions, since interrupting one of them replays the
     * whole group.
     */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final SqlWriter writer;
    private final long database;
    private final RoundPosition base;
    private final long timeMillis;
    private final List<SqlTransaction> finished = new ArrayList<>();
    private final boolean withoutKeys;
    private boolean alone;
    private long hash;
    private long bytes;
    private long nanos;
    private int fruitless;
    private @Nullable OwnTransaction current;

    private OwnRound(
            SqlWriter writer, long database, RoundPosition base, long timeMillis, boolean alone, boolean withoutKeys) {
        this.writer = writer;
        this.database = database;
        this.base = base;
        this.timeMillis = timeMillis;
        this.alone = alone;
        this.withoutKeys = withoutKeys;
        this.hash = base.hash();
    }

    /**
     * Begins a commit group on top of {@code base}.
     *
     * @param withoutKeys whether foreign keys are not enforced; such a group holds only one transaction
     */
    static OwnRound begin(SqlWriter writer, long database, RoundPosition base, long timeMillis, boolean withoutKeys)
            throws SQLException {
        writer.begin(withoutKeys);
        return new OwnRound(writer, database, base, timeMillis, withoutKeys || writer.hasDeferredKeys(), withoutKeys);
    }

    /** Returns the leader's wall-clock time at the start of the group. */
    long timeMillis() {
        return timeMillis;
    }

    /** Returns the hash of all results up to and including the last finished transaction. */
    long hash() {
        return hash;
    }

    /** Returns whether the group admits no more transactions. */
    boolean isFull() {
        return alone
                || size() >= TRANSACTIONS_MAX
                || bytes >= BYTES_MAX
                || nanos >= NANOS_MAX
                || fruitless >= FRUITLESS_MAX;
    }

    /** Adds to the group's total execution time. */
    void worked(long workNanos) {
        nanos += workNanos;
    }

    int size() {
        return finished.size();
    }

    /**
     * Returns whether the group is limited to one transaction, for example because constraints are deferred to the
     * commit.
     */
    boolean isAlone() {
        return alone;
    }

    /** Returns whether foreign keys are not enforced in this group. */
    boolean isWithoutKeys() {
        return withoutKeys;
    }

    /** Limits the group to the current transaction. Returns false if it already has a finished transaction. */
    boolean becomeAlone() {
        alone |= finished.isEmpty();
        return alone;
    }

    OwnTransaction begin(long seed, Memory memory) throws SQLException {
        if (current != null || alone && !finished.isEmpty()) {
            throw new IllegalStateException("the commit group cannot accept another transaction");
        }
        OwnTransaction begun = new OwnTransaction(writer, this, seed, memory);
        current = begun;
        return begun;
    }

    /** Finishes the current transaction, and adds it to the group if it changed anything. */
    void finish() throws SQLException {
        OwnTransaction done = taken();
        if (writer.isUnwanted()) {
            return;
        }
        if (!done.hasChanged()) {
            fruitless += finished.isEmpty() ? 0 : 1;
            writer.undo();
            return;
        }
        writer.release();
        finished.add(done.kept());
        hash = done.hash();
        bytes += done.bytes();
    }

    /** Rolls back the current transaction. */
    void abandon() throws SQLException {
        OwnTransaction undone = taken();
        if (writer.isUnwanted()) {
            return; // the whole group is about to be rolled back, if SQLite has not done so already
        }
        fruitless += finished.isEmpty() ? 0 : 1;
        if (!undone.isOver()) {
            writer.undo();
        }
        if (undone.hasChangedSchema()) {
            writer.schemaChanged();
        }
    }

    private OwnTransaction taken() {
        OwnTransaction taken = current;
        if (taken == null) {
            throw new IllegalStateException("the commit group has no open transaction");
        }
        current = null;
        return taken;
    }

    /**
     * Replays the whole group after SQLite has, or may have, rolled it back. An interrupted statement rolls back the
     * work of all transactions in the group.
     */
    void repeat() {
        if (writer.isUnwanted()) {
            return; // the whole group is about to be rolled back
        }
        writer.stack().invalidate(); // the statement that failed may have unloaded the schema
        LargeStack.run(this::replay);
    }

    private void replay() {
        try {
            writer.rollback();
            writer.begin(withoutKeys);
            requireSame(TransactionRun.all(writer, base.hash(), timeMillis, finished), hash);
            if (current != null && !current.isOver()) {
                current.again();
            }
        } catch (SQLException e) {
            throw new ReplayException(e);
        }
    }

    void requireSame(long repeated, long before) {
        if (repeated != before) {
            throw new ReplayException(new SQLException("replayed statements gave different results"));
        }
    }

    /** A failure to rebuild the commit group after a rollback. Nothing of the group was proposed, so it can be discarded. */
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
    SqlRound sealed() {
        return new SqlRound(database, base.sequence() + 1, base.hash(), hash, alone, withoutKeys, timeMillis, finished);
    }
}
