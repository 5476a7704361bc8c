package io.quorlite.sql;

/**
 * A {@link ReadBarrier} decorator for an SQL database. Before a write, it also checks this member's replica, and fails
 * if the replica is corrupt, diverged or out of service after an error.
 *
 * @param lead blocks a write on a newly elected leader until the database has applied all earlier log entries
 */
record HealthCheckingBarrier(DatabaseHealth soundness, ReadBarrier barrier, CancellableWait.Wait lead)
        implements ReadBarrier {
    @Override
    public void await() throws SqlFailure {
        barrier.await();
    }

    @Override
    public void awaitWritable() throws SqlFailure {
        lead.run();
        soundness.requireHealthy();
    }
}
