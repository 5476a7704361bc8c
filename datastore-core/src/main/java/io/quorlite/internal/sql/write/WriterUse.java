package io.quorlite.internal.sql.write;

import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.jdbc.session.internal.LargeStack;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the user of an SQL database's write connection: a client that holds the write lock, or internal work
 * such as applying a log entry. Internal work takes priority and interrupts clients. Guarded by the lock of
 * {@link WriteScheduler}.
 */
final class WriterUse {
    private static final long INTERRUPT_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final WritableReplica replica;
    private final ReentrantLock lock;
    private final Consumer<Throwable> failures;
    private final Condition ended;
    private @Nullable ScheduledTransaction client; // null if unused or used internally
    private boolean inUse;
    private boolean wantedByLog;

    /**
     * Creates the state of an unused connection.
     *
     * @param failures called if a rollback fails, which leaves the connection's state unknown
     */
    WriterUse(WritableReplica replica, ReentrantLock lock, Consumer<Throwable> failures) {
        this.replica = replica;
        this.lock = lock;
        this.failures = failures;
        this.ended = lock.newCondition();
    }

    /** Returns the transaction that is using the connection, or null if it is unused or used internally. */
    @Nullable ScheduledTransaction client() {
        return client;
    }

    /** Returns whether the connection is unused and no log entry is waiting for it. */
    boolean isFree() {
        return !inUse && !wantedByLog;
    }

    /**
     * Marks the connection as in use.
     *
     * @param transaction the client's transaction; null for internal use
     */
    void begin(@Nullable ScheduledTransaction transaction) {
        client = transaction;
        inUse = true;
    }

    void end() {
        client = null;
        inUse = false;
        ended.signalAll();
    }

    /** A rollback operation. */
    interface Rollback {
        void run() throws SQLException;
    }

    /**
     * Runs a rollback on the write connection. A rollback may take long, so this method releases the
     * {@link WriteScheduler}'s reentrant lock meanwhile. The caller must therefore hold that lock exactly once.
     */
    void undo(Rollback undoing) {
        begin(null);
        lock.unlock();
        try {
            if (replica.writer().stack().isCurrent()) {
                undoing.run();
            } else {
                LargeStack.run(undoing::run);
            }
        } catch (SQLException e) {
            failures.accept(StorageException.of("rolling back a transaction", e));
        } catch (RuntimeException | Error e) {
            failures.accept(e);
        } finally {
            lock.lock();
            end();
        }
    }

    /** Interrupts the running client statement, if any. */
    void interrupt() {
        try {
            replica.writer().interrupt();
        } catch (SQLException e) {
            throw StorageException.of("interrupting a statement", e);
        }
    }

    /** Takes the connection for internal use. Interrupts its current user and waits until that user has released it. */
    void takeOver() {
        wantedByLog = true;
        replica.flags().setDiscarding(true);
        while (inUse) {
            interrupt();
            awaitEnd();
        }
        replica.flags().setDiscarding(false);
        wantedByLog = false;
        begin(null);
    }

    private void awaitEnd() {
        boolean interrupted = Thread.interrupted();
        try {
            ended.awaitNanos(INTERRUPT_AGAIN_NANOS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
