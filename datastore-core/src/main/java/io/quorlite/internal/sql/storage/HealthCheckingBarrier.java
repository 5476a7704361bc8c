package io.quorlite.internal.sql.storage;

import io.quorlite.internal.sql.common.CancellableWait;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;

/**
 * A {@link ReadBarrier} decorator for an SQL database. Before a write, it also checks this member's replica, and fails
 * if the replica is corrupt, diverged or out of service after an error.
 *
 * @param serving blocks a read until the replica serves reads
 * @param leaderCatchUp blocks a write on a newly elected leader until the database has applied all earlier log entries
 */
record HealthCheckingBarrier(
        DatabaseHealth health, ReadBarrier barrier, CancellableWait.Wait serving, CancellableWait.Wait leaderCatchUp)
        implements ReadBarrier {
    @Override
    public void await() throws SqlFailure {
        serving.run();
        barrier.await();
    }

    @Override
    public Confirmation begin() throws SqlFailure {
        serving.run();
        return barrier.begin();
    }

    @Override
    public void awaitWritable() throws SqlFailure {
        leaderCatchUp.run();
        health.requireHealthy();
    }
}
