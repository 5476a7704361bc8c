package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.internal.integrity.repair.Rebuild;
import io.quorlite.internal.kv.lease.LeaseKeeper;
import io.quorlite.internal.kv.metrics.ApplyMetrics;
import io.quorlite.internal.kv.proposal.LogParts;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.membership.RoleKeeper;
import io.quorlite.internal.sql.replication.SqlLogDispatcher;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.watch.WatchHub;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;

/**
 * Moves a member's services to a new database, after an online restore, a snapshot or a repair. All three take the same
 * steps in the same order:
 *
 * <ol>
 *   <li>The files are replaced, and the SQL databases are reopened.
 *   <li>{@link #attach}: the in-memory state (integrity checks, watches and leases) is reset to match the new database.
 *       No entry is applied meanwhile.
 *   <li>The applied index advances, which releases the waiting reads.
 *   <li>{@link #announce}: listeners and background work are woken.
 * </ol>
 *
 * @param name this member's name, for log messages
 * @param resetIntegrity discards the hashes and the known corruption of the old database
 */
record DatabaseReplacement(
        String name,
        StoreState state,
        LogParts log,
        WatchHub hub,
        LeaseKeeper leases,
        RoleKeeper roles,
        SystemCalls records,
        MemberAlarms alarms,
        CompactionSweep sweep,
        PreRestoreData preRestoreData,
        SqlLogDispatcher sql,
        ApplyMetrics metrics,
        Runnable resetIntegrity)
        implements Rebuild.Service {
    private static final Logger LOG = Loggers.getLogger(DatabaseReplacement.class);

    /** A step that replaces the database files. */
    interface Swap {
        void run() throws IOException;
    }

    /**
     * Executes the final log entry of an online restore: replaces all data with the uploaded backup. Watchers get a
     * compaction error. Called on the apply thread, which then advances the applied index and calls {@link #announce}.
     */
    void restore() {
        leases.pause(); // old deadlines must not expire leases in the restored data
        try {
            swap(() -> {
                sql.finish();
                state.load();
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot load the backup for a restore", e);
        }
        attach();
        LOG.info("{} restored its data from a backup revision={}", name, state.revision());
    }

    /** Installs the leader's snapshot by running {@code files}. Called on the apply thread. */
    void install(Swap files) throws IOException {
        boolean repairing = state.outOfService() != null;
        // The snapshot may contain this member's pending proposals, so fail them with an unknown outcome before the
        // applied index advances.
        log.entriesSkipped();
        swap(files);
        StorePosition position = state.position();
        if (repairing) { // Rebuild, which is repairing this member, runs the other steps
            log.applied().replaced(position.appliedIndex(), position.appliedTerm());
            return;
        }
        attach();
        LOG.info(
                "{} installed a snapshot appliedIndex={} revision={}",
                name,
                position.appliedIndex(),
                position.revision());
        log.applied().advance(position.appliedIndex(), position.appliedTerm());
        announce();
    }

    @Override
    public void suspend(DatastoreException reason) {
        // this member will not apply the entries of its pending proposals, so their outcome is unknown
        log.entriesSkipped();
        leases.demote(); // stop reporting stale leases; leadership is about to be transferred
        roles.demote();
        hub.fail(reason);
    }

    @Override
    public void report() {
        alarms.tick();
    }

    @Override
    public void resume() {
        log.entriesSkipped(); // repeated: the snapshot may hold proposals sent since suspend()
        try {
            sql.begin(); // unlike sql.replaced(), lets lagging SQL databases replay the log
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the SQL databases", e);
        }
        attach();
        StorePosition position = state.position();
        log.applied().replaced(position.appliedIndex(), position.appliedTerm());
        state.returnToService();
        log.applied().resume();
    }

    private void swap(Swap files) throws IOException {
        metrics.installing(true);
        try {
            files.run();
            sql.replaced();
            preRestoreData.retryAfter(sql.released());
        } finally {
            metrics.installing(false);
        }
    }

    private void attach() {
        resetIntegrity.run();
        if (state.outOfService() != null) {
            hub.revive(state.revision()); // suspend() has ended all watches
        } else {
            hub.rightsChanged();
            hub.reset(state.revision());
        }
        leases.resume();
    }

    @Override
    public void announce() {
        records.changed();
        sweep.wake();
        preRestoreData.convertInBackground(); // installing a snapshot can also complete an online restore
    }
}
