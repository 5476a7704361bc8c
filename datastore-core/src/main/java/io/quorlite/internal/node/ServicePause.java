package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.internal.integrity.repair.Rebuild;
import io.quorlite.internal.kv.lease.LeaseKeeper;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.proposal.SystemCalls;
import io.quorlite.internal.kv.state.CompactionSweep;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.membership.RoleKeeper;
import io.quorlite.internal.sql.replication.SqlLogDispatcher;
import io.quorlite.internal.watch.WatchHub;
import io.quorlite.members.Alarms;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Suspends a member's services other than replication while its database is being replaced, and resumes them on the new
 * database.
 */
record ServicePause(
        StoreState state,
        Proposer proposer,
        WatchHub hub,
        LeaseKeeper leases,
        RoleKeeper roles,
        SystemCalls records,
        Alarms alarms,
        CompactionSweep sweep,
        PreRestoreData preRestoreData,
        SqlLogDispatcher sql)
        implements Rebuild.Service {
    @Override
    public void suspend(DatastoreException reason) {
        // this member will not apply the entries of its pending proposals, so their outcome is unknown
        proposer.failSentAsUnknown();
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
        proposer.failSentAsUnknown(); // again: commands sent since suspend() may be in the snapshot too
        hub.revive(state.revision());
        try {
            sql.begin();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the SQL databases", e);
        }
    }

    @Override
    public void resumed() {
        records.changed();
        sweep.wake();
        preRestoreData.convertInBackground();
    }
}
