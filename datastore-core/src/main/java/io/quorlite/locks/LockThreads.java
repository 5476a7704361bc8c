package io.quorlite.locks;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The two threads that all leases, locks and elections of a JVM share. Each exits while it has no tasks. */
final class LockThreads {
    private static final long IDLE_SECONDS_MAX = 10;

    /**
     * The single-threaded executor that sends lease renewals, and runs the callbacks that wait for a lock or watch its
     * key.
     */
    static final ScheduledExecutorService REQUESTS = serial("quorlite-locks");

    /**
     * The timer for local deadlines. It never calls a store, so that a stalled member cannot delay the report of a
     * loss.
     */
    static final ScheduledExecutorService DEADLINES = serial("quorlite-lease-deadlines");

    private LockThreads() {}

    private static ScheduledExecutorService serial(String name) {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, DaemonThreads.named(name));
        executor.setMaximumPoolSize(1); // never two threads, not even while an idle thread is exiting
        executor.setKeepAliveTime(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }

    /** Blocks the application's thread until {@code future} completes, and throws its failure unwrapped. */
    static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw asDatastoreException(e);
        }
    }

    /**
     * Returns the {@link DatastoreException} inside {@code failure}, or one of kind {@code STOPPED} for any other
     * cause.
     */
    static DatastoreException asDatastoreException(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof DatastoreException known
                ? known
                : new DatastoreException(DatastoreException.Kind.STOPPED, "the member failed: " + cause);
    }
}
