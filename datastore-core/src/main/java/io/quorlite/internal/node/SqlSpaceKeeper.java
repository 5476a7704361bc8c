package io.quorlite.internal.node;

import io.quorlite.datastore.internal.VersionView;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.health.SqlSpace;
import io.quorlite.internal.membership.Feature;
import io.quorlite.internal.sql.routing.DatabaseCatalog;
import io.quorlite.internal.sql.storage.FreePageRelease;

/**
 * The periodic task that reports a member's space for SQL databases. If that space is low, the task reclaims what holds
 * no data: the databases' free pages and the head of the Raft log.
 */
record SqlSpaceKeeper(
        SqlSpace space,
        FreePageRelease freePages,
        DatabaseCatalog catalog,
        Replication replication,
        VersionView version) {
    static final long TICK_MILLIS = 500;

    void tick() {
        if (!catalog.wasEverUsed()) {
            return;
        }
        space.tick(Feature.SQL_SPACE_REPORTS.isEnabled(version));
        freePages.tick(() -> replication.isLeader() && space.isLowAnywhere());
        if (space.isLowHere() && space.freeBytes() > 0) {
            replication.shrinkLog();
        }
    }
}
