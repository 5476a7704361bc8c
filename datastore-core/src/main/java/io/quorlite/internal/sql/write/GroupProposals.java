package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a sealed commit group to the Raft log, one entry at a time, and tracks the group until its outcome is known.
 * A database has at most one such group.
 *
 * <p>Guarded by the lock of {@link WriteScheduler}. Methods that build or propose an entry, or roll back a group,
 * release that lock meanwhile, so the caller must hold it exactly once.
 */
final class GroupProposals {
    private final WritableReplica replica;
    private final CommitGroupLog log;
    private final ReentrantLock lock;
    private final WriterUse use;
    private final CommitWaiters waiters;
    private final Consumer<Throwable> failures;
    private final Runnable afterFailedGroup;

    private @Nullable SealedGroup sealed;
    private boolean entryDue; // whether the sealed group's next log entry must be proposed now
    private boolean lastEntryProposed;
    private long proposedNanos;
    private @Nullable PageChunk abandonment; // to be proposed, for a group that failed between chunks in this term
    private long term; // the current or last term in which this member was the leader

    /**
     * Creates the state of a database that has no sealed group.
     *
     * @param failures called with an error that leaves this replica unable to write
     * @param afterFailedGroup called with the lock held, after a group has failed and the write connection is free
     */
    GroupProposals(
            WritableReplica replica,
            CommitGroupLog log,
            ReentrantLock lock,
            WriterUse use,
            CommitWaiters waiters,
            Consumer<Throwable> failures,
            Runnable afterFailedGroup) {
        this.replica = replica;
        this.log = log;
        this.lock = lock;
        this.use = use;
        this.waiters = waiters;
        this.failures = failures;
        this.afterFailedGroup = afterFailedGroup;
    }

    /** Returns whether a group is sealed, and its outcome is not known yet. */
    boolean isPending() {
        return sealed != null;
    }

    /** Returns whether a sealed group may commit without further action by this member. */
    boolean mayCommit() {
        return sealed != null && lastEntryProposed;
    }

    /** Returns the {@link System#nanoTime} at which the latest entry was proposed, or was last seen in transit. */
    long progressNanos() {
        return log.isTransferring() ? System.nanoTime() : proposedNanos;
    }

    /** Returns the sealed group if {@code committed} is its latest entry, and otherwise null. */
    @Nullable SealedGroup awaiting(SqlEntry committed) {
        return sealed != null && sealed.awaits(committed) ? sealed : null;
    }

    /** Seals the open commit group. {@link #proposeDue} then proposes its first entry. */
    void seal() {
        sealed = replica.seal();
        entryDue = true;
        lastEntryProposed = false;
    }

    /** Proposes the sealed group's next entry, if {@code committed} is its latest chunk. */
    void proposeAfter(PageChunk committed) {
        if (awaiting(committed) != null) {
            entryDue = true;
            proposeDue();
        }
    }

    /** Proposes the entries that are due, if any. */
    void proposeDue() {
        for (SealedGroup group = sealed; group != null && entryDue; group = sealed) {
            entryDue = false;
            SqlEntry entry = nextEntry(group);
            if (entry != null) {
                propose(group, entry);
            } else {
                afterFailedGroup.run();
            }
        }
        proposeAbandonment();
    }

    /** Builds the sealed group's next log entry. Returns null if the group has failed instead. */
    private @Nullable SqlEntry nextEntry(SealedGroup group) {
        SqlEntry entry = null;
        Throwable failure = null;
        use.begin(null);
        lock.unlock();
        try {
            entry = replica.writer().stack().isCurrent()
                    ? group.nextEntry()
                    : LargeStack.<SqlEntry, Exception>call(group::nextEntry);
        } catch (Exception | Error e) {
            failure = e;
        } finally {
            lock.lock();
            use.end();
        }
        if (sealed != group) {
            return null; // the leadership was lost, or another leader's group has won
        }
        if (failure instanceof SQLException sql && !SqliteError.of(sql).isStorageFailure()) {
            discard(SqliteError.of(sql).failure());
        } else if (failure != null) {
            abandon(); // its last entry was not proposed, so it has certainly failed
            failures.accept(
                    failure instanceof SQLException sql
                            ? StorageException.of("committing a commit group", sql)
                            : failure);
        }
        return entry;
    }

    private void propose(SealedGroup group, SqlEntry entry) {
        long proposalTerm = term;
        lastEntryProposed = entry.isLast();
        proposedNanos = System.nanoTime();
        lock.unlock();
        try {
            log.propose(entry, proposalTerm, () -> locked(() -> lose(group)));
        } catch (RuntimeException | Error e) {
            // reject all writes: the commit group may or may not be in the log, and no callback will tell
            failures.accept(e);
        } finally {
            lock.lock();
        }
    }

    /** Discards a proposed group that is certain never to be committed. */
    private void lose(SealedGroup group) {
        if (sealed == group && use.isFree()) { // otherwise another leader's group has already replaced it
            discard(SqlFailure.leaderChanged());
            afterFailedGroup.run();
            proposeDue();
        }
    }

    private void discard(SqlFailure reason) {
        abandon();
        use.undo(replica::undo);
        waiters.settle(reason);
    }

    /** Forgets the sealed group, whose last entry will never be committed. */
    void abandon() {
        PageChunk due = sealed == null ? null : sealed.abandonment();
        if (due != null) {
            abandonment = due;
        }
        sealed = null;
    }

    /** Forgets the sealed group because the log has decided it, or because the database is closing. */
    void forget() {
        sealed = null;
    }

    /**
     * Tells the members to discard the chunks of an abandoned group, if there is one. They would otherwise retain the
     * log, and postpone snapshots, until the database's next write or the next term.
     */
    void proposeAbandonment() {
        PageChunk due = abandonment;
        if (due == null) {
            return;
        }
        abandonment = null;
        long proposalTerm = term;
        lock.unlock();
        try {
            log.propose(
                    due,
                    proposalTerm,
                    () -> locked(() -> {
                        if (term == proposalTerm && abandonment == null) {
                            abandonment = due; // retried with the next proposal, or when this member resumes leading
                        }
                    }));
        } finally {
            lock.lock();
        }
    }

    /**
     * Starts or resumes proposing in {@code newTerm}. All earlier entries must have been applied. The term is unchanged
     * after a failed transfer of leadership.
     */
    void lead(long newTerm) {
        if (term != newTerm) {
            term = newTerm;
            if (sealed != null) {
                discard(SqlFailure.leaderChanged()); // a group of an earlier term can no longer commit
            }
            abandonment = null; // a new term discards the chunks
        }
        proposeAbandonment();
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }
}
