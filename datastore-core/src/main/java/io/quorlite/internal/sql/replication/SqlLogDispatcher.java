package io.quorlite.internal.sql.replication;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.kv.apply.ApplyBatch;
import io.quorlite.internal.kv.proposal.CommandCost;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.sql.storage.SqlDatabases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * Applies the Raft log to the SQL databases, after the key-value store has applied it. The key-value store records
 * which SQL databases exist and how many commit groups each must contain. If a database contains fewer at startup, the
 * log is replayed to it. Has no cost if there are no SQL databases.
 *
 * <p>Used only by the apply thread, except for {@link #completeIndex}, {@link #awaitDone}, {@link #closing},
 * {@link #persist}, {@link #closeIdle}, {@link #retryCheckpoints} and {@link #stop}.
 */
public final class SqlLogDispatcher implements AutoCloseable {
    private static final long CAUGHT_UP = Long.MAX_VALUE;

    private final StoreState state;
    private final SqlDatabases databases;
    private long stored; // the key-value store's applied index at begin()
    private volatile long complete = CAUGHT_UP;
    private boolean swept;

    public SqlLogDispatcher(StoreState state, SqlDatabases databases) {
        this.state = state;
        this.databases = databases;
    }

    /**
     * Opens the SQL databases, and determines the log index from which entries must be replayed to them. Call it before
     * replication starts or restarts.
     */
    public void begin() throws IOException {
        if (state.isCorrupt()) {
            return; // SQL databases can't be listed; begin() runs again after a snapshot
        }
        swept = false;
        stored = state.position().appliedIndex();
        long index = databases.begin(state.sqlCommitGroups(), state.sqlIncompleteGroups(), stored);
        complete = index < stored ? index : CAUGHT_UP;
    }

    /**
     * Returns the log index after which entries must still be replayed to lagging SQL databases, or
     * {@code Long.MAX_VALUE} if no database lags behind the key-value store.
     */
    public long completeIndex() {
        return complete;
    }

    /** Notes that the Raft log is compacted up to {@code index}, so those entries cannot be replayed. */
    public void logBegins(long index) {
        if (index > complete) {
            reached(index);
        }
    }

    /** Replays to the SQL databases an entry that the key-value store has already applied. */
    public void replay(CommittedEntry entry) {
        if (entry.index() <= complete) {
            return;
        }
        if (entry.data().length > 0) {
            for (Proposal proposal : CommandCodec.decode(entry.data())) {
                SqlEntry group = SqlEntry.in(proposal.command(), entry.term());
                if (group != null) {
                    databases.apply(group, CommandCost.bytes(group), entry.index(), entry.term());
                }
            }
        }
        databases.termReached(entry.term());
        reached(entry.index());
    }

    private void reached(long index) {
        if (index < stored) {
            complete = index;
            databases.dispatched(index);
        } else {
            databases.requireCommitGroupCounts(state.sqlCommitGroups(), stored);
            databases.dispatched(stored);
            complete = CAUGHT_UP;
        }
    }

    /**
     * Passes the SQL commands in a batch of log entries to the SQL databases, after the key-value store has applied
     * that batch.
     */
    public void applied(ApplyBatch batch) {
        if (complete != CAUGHT_UP) {
            reached(stored); // no more entries will be replayed
        }
        if (!batch.commitGroups().isEmpty()) {
            // After a crash, only the key-value store's applied index tells Raft that these entries are committed.
            state.save();
        }
        for (ApplyBatch.OrderedCommitGroup each : batch.commitGroups()) {
            databases.apply(each.group(), each.bytes(), each.index(), each.term());
        }
        if (batch.changesDatabases()) {
            try {
                state.save(); // persist the drop in the key-value store before deleting the file
                databases.reconcile(state.sqlCommitGroups().keySet());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create or drop an SQL database", e);
            }
        }
        databases.termReached(batch.lastTerm());
        databases.dispatched(batch.lastIndex());
        if (!swept) {
            swept = true;
            sweep();
        }
    }

    private void sweep() {
        try {
            databases.deleteDroppedFiles();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the leftover files of SQL databases", e);
        }
    }

    /** Reopens the databases after the key-value store was replaced by a snapshot or backup. */
    public void replaced() throws IOException {
        begin();
        if (complete != CAUGHT_UP) {
            reached(stored); // entries covered by the snapshot are not replayed
        }
    }

    /**
     * Lets the SQL databases apply their queued log entries and then closes them, because an online restore is about to
     * replace all data.
     */
    public void finish() {
        databases.finish();
    }

    public void leadershipGained(long term) {
        databases.leadershipGained(term);
    }

    public void leadershipLost() {
        databases.leadershipLost();
    }

    /** Waits until the databases have applied the log up to {@code index}, or can no longer do so. */
    public void awaitDone(long index) {
        databases.awaitDone(index);
    }

    /** Releases all threads that wait for the databases, because the member is about to close. */
    public void closing() {
        databases.closing();
    }

    /**
     * Makes the data applied to the SQL databases durable, and returns the log index up to which none of them needs the
     * Raft log for recovery.
     */
    public long persist() throws IOException {
        return databases.persist();
    }

    /** Retries the WAL checkpoints that readers have blocked, and checkpoints WALs early if the disk is nearly full. */
    public void retryCheckpoints() {
        databases.retryCheckpoints();
    }

    /** Closes the files of idle databases. */
    public void closeIdle() {
        databases.closeIdle();
    }

    /** Stops writing to the SQL databases after the writes in progress, because the member has failed. */
    public void stop() {
        databases.stop();
    }

    /** Returns {@link SqlDatabases#released}. */
    public CompletableFuture<?> released() {
        return databases.released();
    }

    @Override
    public void close() {
        databases.close();
    }
}
