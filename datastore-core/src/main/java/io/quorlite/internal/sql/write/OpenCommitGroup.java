package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.CommitReceipt;
import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.pages.FileImage;
import io.quorlite.internal.sql.statement.SqlWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The commit group that the leader is building: client transactions that will be replicated together. It holds the
 * finished transactions and at most one running transaction, all within one SQLite transaction. Not thread-safe.
 */
public final class OpenCommitGroup {
    static final int TRANSACTIONS_MAX = 256;

    /**
     * The size of the statements and parameters at which a group admits no more transactions. A larger transaction gets
     * a group of its own.
     */
    public static final long BYTES_MAX = 1 << 20;

    /**
     * The limit on a commit group's transactions that end without changes. At this limit, the group admits no more
     * transactions. Such transactions add nothing to the group's size, but delay the commit of those that are already
     * waiting in it.
     */
    static final int EMPTY_TRANSACTIONS_MAX = 32;

    /**
     * The total statement execution time after which a group admits no more transactions. This limits the work to redo:
     * interrupting a statement rolls back the shared SQLite transaction, and all of the group's transactions must then
     * be replayed.
     */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final SqlWriter writer;
    private final long database;
    private final CommitGroupPosition base;
    private final boolean hasPageFormat;
    private final long timeMillis;
    private final boolean foreignKeysOff;
    private final List<LeaderTransaction> finished = new ArrayList<>();
    private final List<CommitReceipt> receipts = new ArrayList<>();
    private boolean enforcesForeignKeys;
    private boolean exclusive;
    private long bytes;
    private long nanos;
    private int emptyTransactions;
    private @Nullable LeaderTransaction current;
    private @Nullable FileImage replacement;

    /**
     * Begins a group, and its SQLite transaction, on a database that has applied the log up to {@code base}.
     *
     * @param foreignKeysOff whether the connection has turned foreign keys off; such a group holds only one transaction
     */
    OpenCommitGroup(
            SqlWriter writer,
            long database,
            CommitGroupPosition base,
            boolean hasPageFormat,
            long timeMillis,
            boolean foreignKeysOff)
            throws SQLException {
        this.writer = writer;
        this.database = database;
        this.base = base;
        this.hasPageFormat = hasPageFormat;
        this.timeMillis = timeMillis;
        this.foreignKeysOff = foreignKeysOff;
        this.enforcesForeignKeys = !foreignKeysOff && !writer.isDatabaseForeignKeysOff();
        writer.begin(!enforcesForeignKeys);
        this.exclusive = foreignKeysOff || writer.hasDeferredKeys();
    }

    long database() {
        return database;
    }

    CommitGroupPosition base() {
        return base;
    }

    /**
     * Returns whether an earlier group has given the database its checksum. Until then, the members' files may differ.
     */
    boolean hasPageFormat() {
        return hasPageFormat;
    }

    /** Returns the leader's wall-clock time at the start of the group. */
    long timeMillis() {
        return timeMillis;
    }

    /** Returns a random number that identifies the group. The group must contain a finished transaction. */
    long id() {
        return finished.get(0).transcript().seed();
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
     * Returns whether this group is limited to one transaction, for example because constraints are deferred to the
     * commit.
     */
    boolean isExclusive() {
        return exclusive;
    }

    /** Returns whether the group belongs to a connection that has turned foreign keys off. */
    boolean isForeignKeysOff() {
        return foreignKeysOff;
    }

    /** Returns whether SQLite enforces foreign keys in this group, which also depends on the database's setting. */
    boolean enforcesForeignKeys() {
        return enforcesForeignKeys;
    }

    /**
     * Limits this group to the current transaction.
     *
     * @throws SqlFailure of the kind {@code NEW_GROUP} if the group already has a finished transaction
     */
    void makeExclusive() throws SqlFailure {
        if (!finished.isEmpty()) {
            throw SqlFailure.newGroup();
        }
        exclusive = true;
    }

    /**
     * Begins a transaction in this group.
     *
     * @throws SqlFailure of the kind {@code NEW_GROUP} if the finished transactions have another foreign key setting
     */
    LeaderTransaction begin(TransactionTranscript transcript) throws SQLException, SqlFailure {
        if (current != null || exclusive && !finished.isEmpty()) {
            throw new IllegalStateException("the commit group cannot accept another transaction");
        }
        // guardsDrops() is true if the connection has no foreign key setting of its own, so the database's setting
        // applies.
        boolean enforces = !foreignKeysOff && !(transcript.guardsDrops() && writer.isDatabaseForeignKeysOff());
        if (enforces != enforcesForeignKeys) {
            if (!finished.isEmpty()) {
                throw SqlFailure.newGroup();
            }
            restart(enforces);
        }
        LeaderTransaction begun = new LeaderTransaction(writer, this, transcript);
        begun.begin();
        current = begun;
        return begun;
    }

    /**
     * Makes this group replace the whole database with {@code image}, which it then owns. The group must be exclusive.
     */
    void replaceDatabase(FileImage image) {
        replacement = image;
    }

    /** Returns the file that replaces the database, or null if this is an ordinary group. */
    @Nullable FileImage replacement() {
        return replacement;
    }

    /** Finishes the current transaction, and adds it to this group if it changed anything. */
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
        finished.add(done);
        bytes += done.bytes();
    }

    void addReceipt(CommitReceipt receipt) {
        receipts.add(receipt);
    }

    List<CommitReceipt> receipts() {
        return List.copyOf(receipts);
    }

    /** Rolls back the current transaction. */
    void abandon() throws SQLException {
        LeaderTransaction undone = takeCurrent();
        if (writer.isDiscarding()) {
            return; // the whole group is about to be rolled back, if SQLite has not done so already
        }
        emptyTransactions += finished.isEmpty() ? 0 : 1;
        if (finished.isEmpty() && exclusive) {
            restart(); // instant even for a large transaction, unlike a savepoint rollback
        } else if (!undone.isRolledBack()) {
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

    private void restart() throws SQLException {
        restart(enforcesForeignKeys);
    }

    /** Rolls back the group's SQLite transaction, and begins a new one with or without foreign keys. */
    void restart(boolean enforces) throws SQLException {
        writer.rollback();
        enforcesForeignKeys = enforces;
        writer.begin(!enforces);
    }

    /**
     * Restores the group's SQLite transaction by rolling it back and replaying the client transactions, including their
     * reads. Needed after a failed or interrupted statement, for which SQLite may have rolled back everything.
     */
    void rebuild() {
        if (writer.isDiscarding()) {
            return; // the whole group is about to be rolled back
        }
        writer.stack().invalidate(); // the statement that failed may have unloaded the schema
        LargeStack.run(this::replay);
    }

    private void replay() {
        SessionMemory.Account account = writer.limits().account();
        List<LeaderTransaction> before = List.copyOf(finished);
        finished.clear();
        try {
            writer.limits()
                    .setAccount(
                            SessionMemory
                                    .unlimited()); // the first run already charged each session for its result memory
            restart();
            for (LeaderTransaction transaction : before) {
                transaction.restore();
                transaction.flush();
                writer.release();
                finished.add(transaction);
            }
            if (current != null && !current.isRolledBack()) {
                current.restore();
            }
        } catch (SQLException e) {
            throw new ReplayException(e);
        } catch (SqlFailure e) {
            throw new ReplayException(new SQLException("replayed statements gave different results", e));
        } finally {
            writer.limits().setAccount(account);
        }
    }

    /**
     * Thrown if the leader cannot replay the open commit group with the same results. The group has not been proposed
     * yet, so it is safe to discard.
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
}
