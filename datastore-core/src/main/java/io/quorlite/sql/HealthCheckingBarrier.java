package io.quorlite.sql;

/**
 * A read barrier that also rejects writes if this replica is corrupt, diverged or suspended.
 *
 * @param lead blocks a write on a newly elected leader until the database has applied all earlier entries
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
