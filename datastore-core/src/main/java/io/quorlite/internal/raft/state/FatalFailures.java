package io.quorlite.internal.raft.state;

import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.DiskFullException;
import io.quorlite.replication.RemovedFromClusterException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports the first fatal error of the Raft layer to the state machine ({@code Replica}), which must then stop.
 * Thread-safe.
 */
public final class FatalFailures {
    private static final Logger LOG = Loggers.getLogger(FatalFailures.class);

    private final Replica replica;
    private final String name;
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile @Nullable Throwable first;
    private volatile @Nullable Consumer<Throwable> afterStart;

    public FatalFailures(Replica replica, String name) {
        this.replica = replica;
        this.name = name;
    }

    public void fatal(Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            first = cause;
            if (DiskFullException.isBehind(cause)) {
                LOG.debug(
                        "{} is stopping because its disk is full", name, cause); // a higher layer logs this in one line
            } else if (!(cause instanceof RemovedFromClusterException)) {
                // a removal is not a fault, and a higher layer logs it
                LOG.error("{} is stopping after a fatal error: {}", name, cause.toString(), cause);
            }
            Consumer<Throwable> engine = afterStart;
            if (engine != null) {
                engine.accept(cause);
                replica.fatal(cause);
            }
        }
    }

    /**
     * Marks startup as finished. From now on, a fatal error is passed to the callback {@code engine}, which must not
     * block, and to the state machine. Earlier errors are thrown by the startup code instead.
     */
    public void started(Consumer<Throwable> engine) {
        afterStart = engine;
    }

    public boolean failed() {
        return failed.get();
    }

    /** Returns the first fatal error, or null if there was none. */
    public @Nullable Throwable first() {
        return first;
    }

    /** Logs a non-fatal failure of an operation that will be retried. */
    public void log(String what, Throwable cause) {
        LOG.warn("{}: {}: {}", name, what, cause.toString());
    }
}
