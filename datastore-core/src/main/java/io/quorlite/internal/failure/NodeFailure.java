package io.quorlite.internal.failure;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.internal.storage.disk.FullDisk;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.DiskFullException;
import io.quorlite.replication.RemovedFromClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records a member's first fatal error and stops its components, so that the member cannot serve or replicate wrong
 * data. Thread-safe; the components are stopped on the thread that reports the error.
 */
public final class NodeFailure implements Consumer<Throwable> {
    private static final Logger log = Loggers.getLogger(NodeFailure.class);

    /** A callback that stops a component. It must not block. */
    public interface Stop {
        void stop(DatastoreException reason, Throwable cause);
    }

    private final String name;
    private final Path directory;
    private final List<Stop> stops = new ArrayList<>(); // guarded by this
    private @Nullable Throwable cause; // guarded by this
    private volatile @Nullable Thread notifyingThread;
    private volatile Predicate<CorruptDatabaseException> repairHandler = corruption -> false;

    /**
     * Creates the fatal-error handler of a member.
     *
     * @param name the member's name, for log messages
     * @param directory the member's data directory
     */
    public NodeFailure(String name, Path directory) {
        this.name = name;
        this.directory = directory;
    }

    /**
     * Registers a callback for the first fatal error. Callbacks run in registration order, or immediately if the member
     * has already failed.
     */
    public void onFailure(Stop stop) {
        Throwable error;
        synchronized (this) {
            stops.add(stop);
            error = cause;
        }
        if (error != null) {
            stop.stop(reason(error), error);
        }
    }

    /**
     * Sets the handler for database corruption. If the handler returns true, it repairs the database and the member
     * does not stop.
     */
    public void setRepairHandler(Predicate<CorruptDatabaseException> handler) {
        this.repairHandler = handler;
    }

    @Override
    public void accept(Throwable error) {
        if (!(error instanceof CorruptDatabaseException corruption) || !repairHandler.test(corruption)) {
            stop(error);
        }
    }

    /** Stops the member because of {@code error}, without attempting a repair. */
    public void stop(Throwable error) {
        Throwable failure = FullDisk.explain(directory, error);
        List<Stop> due;
        synchronized (this) {
            if (cause != null) {
                log.debug("{} had another error after it had already failed", name, failure);
                return;
            }
            cause = failure;
            due = List.copyOf(stops);
        }
        if (failure instanceof RemovedFromClusterException) {
            log.info("{} is stopping: {}", name, failure.getMessage());
        } else if (failure instanceof DiskFullException || failure instanceof VersionSkewException) {
            log.error("{} is stopping: {}", name, failure.getMessage());
        } else {
            log.error("{} is stopping after a fatal error", name, failure);
        }
        DatastoreException reason = reason(failure);
        notifyingThread = Thread.currentThread();
        try {
            due.forEach(stop -> stop.stop(reason, failure));
        } finally {
            notifyingThread = null;
        }
    }

    /** Returns whether the current thread is running the stop callbacks. */
    public boolean isNotifying() {
        return notifyingThread == Thread.currentThread();
    }

    public synchronized boolean isCorrupt() {
        return cause instanceof CorruptDatabaseException;
    }

    private static DatastoreException reason(Throwable failure) {
        if (failure instanceof RemovedFromClusterException || failure instanceof VersionSkewException) {
            return new DatastoreException(Kind.STOPPED, String.valueOf(failure.getMessage()));
        }
        if (failure instanceof CorruptLogException) {
            return new DatastoreException(
                    Kind.STOPPED,
                    "this member was stopped by an error: " + failure.getMessage()
                            + "; restart the member. If the error recurs, replace the member, or salvage it if it is"
                            + " the only one");
        }
        return failure instanceof CorruptDatabaseException
                ? new DatastoreException(Kind.CORRUPT, "this member's data is corrupt: " + failure.getMessage())
                : new DatastoreException(Kind.STOPPED, "this member was stopped by an error: " + failure);
    }
}
