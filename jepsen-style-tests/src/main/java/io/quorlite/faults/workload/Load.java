package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import java.util.concurrent.atomic.AtomicLong;

/** The behaviour of a run's workers. Thread-safe: many workers call {@link #step} concurrently. */
public interface Load {
    /** Creates the initial data. Called once, on a healthy cluster, before the workers start. */
    default void setUp(Worker worker) throws InterruptedException {}

    /** Performs one operation, which consists of a few calls. */
    void step(Worker worker) throws InterruptedException;

    /** Does the work of an operator or of one special client. A single thread calls it repeatedly, beside the steps. */
    default void operate(Worker worker, Watches watching) throws InterruptedException {}

    /** Finishes the work of {@link #operate}. Called once, after the cluster has recovered and before the final reads. */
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
