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
 * The round that this member makes: transactions that are finished, and at most one that is not, in one transaction of
 * SQLite's. It is committed when the log has it, and else undone. Not thread-safe.
 */
final class OwnRound {
    static final int TRANSACTIONS_MAX = 256;
    static final long BYTES_MAX = 1 << 20;

    /** So many may come and leave nothing: those who have ended in it wait meanwhile. */
    static final int FRUITLESS_MAX = 32;

    /** So long its statements may have run when another transaction comes in: interrupting that one has all run again. */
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

    /** @param withoutKeys whether foreign keys do not matter in it; then it takes one transaction only */
    static OwnRound begin(SqlWriter writer, long database, RoundPosition base, long timeMillis, boolean withoutKeys)
            throws SQLException {
        writer.begin(withoutKeys);
        return new OwnRound(writer, database, base, timeMillis, withoutKeys || writer.hasDeferredKeys(), withoutKeys);
    }

    /** The leader's clock when it began. */
    long timeMillis() {
        return timeMillis;
    }

    /** Of all results up to the last finished transaction. */
    long hash() {
        return hash;
    }

    /** Whether no other transaction may come in. */
    boolean isFull() {
        return alone
                || size() >= TRANSACTIONS_MAX
                || bytes >= BYTES_MAX
                || nanos >= NANOS_MAX
                || fruitless >= FRUITLESS_MAX;
    }

    /** Somebody has worked in it for so long. */
    void worked(long workNanos) {
        nanos += workNanos;
    }

    int size() {
        return finished.size();
    }

    /** Whether it takes one transaction only: its constraints are checked by the commit. */
    boolean isAlone() {
        return alone;
    }

    /** Whether foreign keys do not matter in it. */
    boolean isWithoutKeys() {
        return withoutKeys;
    }

    /** Has it take no other transaction. Returns false where one is there. */
    boolean becomeAlone() {
        alone |= finished.isEmpty();
        return alone;
    }

    OwnTransaction begin(long seed, Memory memory) throws SQLException {
        if (current != null || alone && !finished.isEmpty()) {
            throw new IllegalStateException("another transaction is there");
        }
        OwnTransaction begun = new OwnTransaction(writer, this, seed, memory);
        current = begun;
        return begun;
    }

    /** Adds the transaction that is under way, if it changed anything. */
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

    /** Undoes the transaction that is under way. */
    void abandon() throws SQLException {
        OwnTransaction undone = taken();
        if (writer.isUnwanted()) {
            return; // all of it is undone next, and SQLite may have done so already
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
            throw new IllegalStateException("no transaction is under way");
        }
        current = null;
        return taken;
    }

    /**
     * Does everything again, after SQLite rolled it back or may have: a statement that was interrupted takes along what all
     * others did.
     */
    void repeat() {
        if (writer.isUnwanted()) {
            return; // all of it is undone next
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

    /** What goes into the log. */
    SqlRound sealed() {
        return new SqlRound(database, base.sequence() + 1, base.hash(), hash, alone, withoutKeys, timeMillis, finished);
    }
}
