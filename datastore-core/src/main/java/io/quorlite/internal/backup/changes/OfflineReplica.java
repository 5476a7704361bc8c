package io.quorlite.internal.backup.changes;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.kv.proposal.CommandCost;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.file.ReplacedDatabases;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.mvcc.ResultMemory;
import io.quorlite.internal.sql.replication.SqlLogDispatcher;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.sql.storage.SqlDatabases;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A member's state machines without a Raft group, which apply log entries on the calling thread. Not thread-safe; the
 * thread needs a large stack.
 */
final class OfflineReplica implements AutoCloseable {
    private static final int SWEEP_ROWS = 10_000;

    private final Path database;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final StoreState state;
    private final SqlDatabases databases;
    private final SqlLogDispatcher sql;

    /** Creates an empty replica, whose SQL databases are stored next to the key-value database {@code database}. */
    OfflineReplica(Path database, long clusterId) throws IOException {
        this.database = database;
        state = new StoreState(SqliteStores.FACTORY, database, clusterId, 1, failure::set);
        databases =
                new SqlDatabases(DatabaseFiles.sqlDirectory(database), SqlDatabase.Environment.offline(failure::set));
        sql = new SqlLogDispatcher(state, databases);
    }

    /** Verifies and installs a snapshot, and takes ownership of its file. */
    void install(Path snapshot, Throttle throttle) throws IOException {
        new StoreSnapshots(state, databases, () -> false)
                .install(snapshot, keys -> state.install(keys, throttle), throttle);
        sql.replaced();
        finishStep();
    }

    List<SystemRecord> records(String prefix) {
        return state.records().list(prefix);
    }

    StorePosition position() {
        return state.position();
    }

    /**
     * Applies an entry, and returns whether it has a {@linkplain ClientChanges client's change}.
     *
     * @param revisionMax the remaining commands of the entry are skipped after this revision is reached, and the
     *     replica then accepts no further entry
     */
    boolean apply(CommittedEntry entry, long revisionMax) throws IOException {
        Effects effects = new Effects(entry, revisionMax);
        state.write(effects);
        for (Outcome.CommitGroupOrdered ordered : effects.groups) {
            databases.apply(ordered.group(), CommandCost.bytes(ordered.group()), entry.index(), entry.term());
        }
        if (effects.changesDatabases) {
            databases.reconcile(state.sqlCommitGroups().keySet());
        }
        databases.termReached(entry.term());
        databases.dispatched(entry.index());
        if (effects.restores && position().revision() < revisionMax) {
            loadBackup();
        }
        if (effects.compacts || effects.restores || !effects.groups.isEmpty()) {
            finishStep();
        }
        return effects.changesData;
    }

    /** Completes an online restore, and deletes the data that it replaced. */
    private void loadBackup() throws IOException {
        sql.finish();
        state.load();
        sql.replaced();
        databases.deleteDroppedFiles();
        for (Path replaced : ReplacedDatabases.of(database)) {
            ReplacedDatabases.delete(replaced);
        }
    }

    /**
     * Deletes compacted rows, and throws if a database has an error that a running member would repair with a snapshot.
     */
    private void finishStep() throws IOException {
        sweep(state);
        requireHealthy();
    }

    /** Deletes all compacted rows. */
    static void sweep(StoreState state) {
        state.write((store, machine) -> {
            boolean done = !store.isCompactionPending();
            while (!done) {
                done = store.compactStep(SWEEP_ROWS);
            }
        });
    }

    /** Checks that every SQL database has all the commits that the applied entries contain. */
    void requireComplete() throws IOException {
        databases.requireCommitGroupCounts(state.sqlCommitGroups(), position().appliedIndex());
        requireHealthy();
    }

    private void requireHealthy() throws IOException {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IOException(
                    "cannot write the databases in " + database.getParent() + ": " + failed.getMessage(), failed);
        }
        if (!databases.paused().isEmpty()) {
            throw new IOException("cannot write an SQL database in " + database.getParent() + "; the disk may be full");
        }
        if (!databases.needingSnapshots().isEmpty()) {
            throw new DamagedBackupException("its changes do not fit the pages of an SQL database");
        }
    }

    @Override
    public void close() {
        try {
            sql.close();
        } finally {
            state.close();
        }
    }

    /**
     * A write that applies one log entry to the key-value store, and records the follow-up work, such as commit groups
     * to apply or a backup to load.
     */
    static final class Effects implements StoreState.Batch {
        private final CommittedEntry entry;
        private final long revisionMax;
        private final List<Outcome.CommitGroupOrdered> groups = new ArrayList<>();
        private boolean changesData;
        private boolean changesDatabases;
        private boolean restores;
        private boolean compacts;

        Effects(CommittedEntry entry, long revisionMax) {
            this.entry = entry;
            this.revisionMax = revisionMax;
        }

        /** Returns whether the entry completes an online restore, after which the store must be loaded again. */
        boolean restores() {
            return restores;
        }

        @Override
        public void write(Store store, KvStateMachine machine) {
            List<Proposal> proposals = ClientChanges.proposalsOf(entry);
            changesData = ClientChanges.areIn(proposals);
            long sqlChanges = machine.sqlChanges();
            store.begin();
            for (Proposal proposal : proposals) {
                if (store.keySpace().currentRevision() >= revisionMax) {
                    break;
                }
                Outcome outcome = machine.apply(proposal.command(), entry.term(), ResultMemory.discarding());
                restores |= outcome instanceof Outcome.Loading;
                compacts |= outcome instanceof Outcome.Compacted;
                if (outcome instanceof Outcome.CommitGroupOrdered ordered) {
                    groups.add(ordered);
                }
            }
            changesDatabases = machine.sqlChanges() != sqlChanges;
            store.commit(entry.index(), entry.term(), machine.stateHash());
        }
    }
}
