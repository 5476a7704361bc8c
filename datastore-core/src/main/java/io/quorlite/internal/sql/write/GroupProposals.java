package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a sealed commit group to the Raft log, one entry at a time, and tracks the group until its outcome is known.
 * A database has at most one such group.
 *
 * <p>Guarded by the lock of {@link WriteScheduler}. Building and proposing an entry are {@link Effect}s.
 */
final class GroupProposals {
    private final WritableReplica replica;
    private final CommitGroupLog log;
    private final WriterUse use;
    private final CommitWaiters waiters;
    private final LongSupplier nanoClock;
    private final Consumer<Runnable> updates;
    private final Consumer<Throwable> failures;

    private @Nullable SealedGroup sealed;
    private boolean entryDue; // whether the sealed group's next log entry must be built now
    private @Nullable SqlEntry built; // the sealed group's next log entry: built, but not yet proposed
    private boolean lastEntryProposed;
    private long proposedNanos;
    private @Nullable PageChunk
            abandonment; // a pending command to discard the chunks of a group that failed midway in this term
    private boolean abandonmentDue;
    private long term; // the current or last term in which this member was the leader

    /**
     * Creates the state of a database that has no sealed group.
     *
     * @param updates runs a change under the scheduler's lock, and then the effects that are due
     * @param failures called under the lock with an error that leaves this replica unable to write
     */
    GroupProposals(
            WritableReplica replica,
            CommitGroupLog log,
            WriterUse use,
            CommitWaiters waiters,
            LongSupplier nanoClock,
            Consumer<Runnable> updates,
            Consumer<Throwable> failures) {
        this.replica = replica;
        this.log = log;
        this.use = use;
        this.waiters = waiters;
        this.nanoClock = nanoClock;
        this.updates = updates;
        this.failures = failures;
    }

    long term() {
        return term;
    }

    /** Returns whether a group is sealed, and its outcome is not known yet. */
    boolean isPending() {
        return sealed != null;
    }

    /** Returns whether a sealed group may commit without further action by this member. */
    boolean mayCommit() {
        return sealed != null && lastEntryProposed;
    }

    /**
     * Returns for how long the sealed group's replication has made no progress, in nanoseconds; 0 if no group is
     * sealed.
     */
    long stalledNanos() {
        if (sealed == null) {
            return 0;
        }
        long nowNanos = nanoClock.getAsLong();
        return !use.isFree() || log.isTransferring() ? 0 : nowNanos - proposedNanos;
    }

    /** Returns the sealed group if {@code committed} is its latest entry, and otherwise null. */
    @Nullable SealedGroup awaiting(SqlEntry committed) {
        return sealed != null && sealed.awaits(committed) ? sealed : null;
    }

    /** Closes the open commit group to further transactions, and schedules the building of its first log entry. */
    void seal() {
        sealed = replica.seal();
        entryDue = true;
        lastEntryProposed = false;
        abandonmentDue = true; // retry any lost command that discards a failed group's chunks
    }

    /**
     * Schedules the building of the sealed group's next log entry, if {@code committed} is that group's latest chunk.
     */
    void chunkCommitted(PageChunk committed) {
        entryDue |= awaiting(committed) != null;
    }

    /**
     * Returns the next task to run outside the scheduler's lock (building or proposing a log entry), or null if there
     * is none.
     */
    @Nullable Effect takeEffect() {
        SealedGroup group = sealed;
        SqlEntry entry = built;
        long proposalTerm = term;
        built = null;
        if (group != null && entry != null) {
            lastEntryProposed = entry.isLast();
            proposedNanos = nanoClock.getAsLong();
            return () -> propose(entry, proposalTerm, () -> lose(group));
        }
        if (group != null && entryDue) {
            entryDue = false;
            use.begin(null);
            return () -> build(group);
        }
        PageChunk chunk = abandonmentDue ? abandonment : null;
        abandonmentDue = false;
        if (chunk == null) {
            return null;
        }
        abandonment = null;
        return () -> propose(chunk, proposalTerm, () -> {
            if (term == proposalTerm && abandonment == null) {
                abandonment = chunk; // propose it again with the next group, or when leading again
            }
        });
    }

    private Runnable build(SealedGroup group) {
        try {
            SqlEntry entry = replica.writer().stack().isCurrent()
                    ? group.nextEntry()
                    : LargeStack.<SqlEntry, Exception>call(group::nextEntry);
            return () -> {
                use.end();
                built = sealed == group ? entry : null;
            };
        } catch (Exception | Error e) {
            return () -> {
                use.end();
                if (sealed == group) { // false if leadership was lost or another leader committed first
                    buildFailed(e);
                }
            };
        }
    }

    private void buildFailed(Throwable failure) {
        if (failure instanceof SQLException sql && !SqliteError.of(sql).isStorageFailure()) {
            discard(SqliteError.of(sql).failure());
            return;
        }
        abandon(); // the group cannot commit: its last log entry was never proposed
        abandonmentDue = true;
        failures.accept(
                failure instanceof SQLException sql ? StorageException.of("committing a commit group", sql) : failure);
    }

    /** @param lost runs under the lock if the entry is certain never to be committed */
    private Runnable propose(SqlEntry entry, long proposalTerm, Runnable lost) {
        try {
            log.propose(entry, proposalTerm, () -> updates.accept(lost));
            return () -> {};
        } catch (RuntimeException | Error e) {
            // Reject all writes: the entry may or may not be in the log, and no callback will tell.
            return () -> failures.accept(e);
        }
    }

    private void lose(SealedGroup group) {
        if (sealed == group && use.isFree()) { // false if another leader's commit group has replaced this one
            discard(SqlFailure.leaderChanged());
        }
    }

    private void discard(SqlFailure reason) {
        abandon();
        abandonmentDue = true;
        use.scheduleRollback(replica::undo);
        waiters.settle(reason);
    }

    /** Forgets the sealed group, whose last entry will never be committed. */
    void abandon() {
        PageChunk due = sealed == null ? null : sealed.abandonment();
        if (due != null) {
            abandonment = due;
        }
        forget();
    }

    /** Stops tracking the sealed commit group, because its outcome is known or the database is closing. */
    void forget() {
        sealed = null;
        built = null;
    }

    /**
     * Makes the members discard the chunks of an abandoned group, if there is one. They would otherwise retain the log,
     * and postpone snapshots, until the database's next write or the next term.
     */
    void scheduleAbandonment() {
        abandonmentDue = true;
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
            abandonment = null; // members discard a failed group's chunks anyway in a new term
        }
        abandonmentDue = true;
    }
}
