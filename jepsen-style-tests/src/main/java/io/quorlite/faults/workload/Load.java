package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client requests of one workload in a fault-injection run. Thread-safe: many workers call {@link #step}
 * concurrently.
 */
public interface Load {
    /** Creates the initial data. Called once, on a healthy cluster, before the workers start. */
    default void setUp(Worker worker) throws InterruptedException {}

    /** Performs one operation of the workload, such as a bank transfer. It may consist of several calls. */
    void step(Worker worker) throws InterruptedException;

    /**
     * Performs the workload's administrative or special requests, such as a restore. One thread calls it repeatedly,
     * while the other workers call {@link #step}.
     */
    default void operate(Worker worker, Watches watching) throws InterruptedException {}

    /**
     * Completes what {@link #operate} left unfinished, such as a restore of unknown outcome. Called once, after the
     * cluster has recovered and before the final reads.
     */
    default void settle(Worker worker, Watches watching) throws InterruptedException {}

    /** Performs the final reads that the checkers need. Called for each node after the cluster has recovered. */
    default void finalReads(Worker worker) throws InterruptedException {}

    /** A generator of values, elements and lease ids that are unique within a run. Thread-safe. */
    final class Unique {
        private final AtomicLong next = new AtomicLong();

        long next() {
            return next.incrementAndGet();
        }

        String value() {
            return "v" + next();
        }
    }
}
