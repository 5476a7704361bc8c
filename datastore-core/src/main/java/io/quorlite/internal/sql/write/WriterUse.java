package io.quorlite.internal.sql.write;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the user of an SQL database's write connection: a client that holds the write lock, or internal work such as
 * applying a log entry. Internal work takes priority and interrupts clients. Guarded by the lock of
 * {@link WriteScheduler}.
 */
final class WriterUse {
    private static final long INTERRUPT_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final WritableReplica replica;
    private final Consumer<Throwable> failures;
    private final Condition ended;
    private @Nullable ScheduledTransaction client; // the connection's user; null if it is free or doing internal work
    private boolean inUse;
    private boolean wantedByLog;
    private boolean clientHangs; // whether the client that uses the connection has ignored an interrupt for too long
    private boolean abandoned; // whether the closing database has stopped waiting for a client
    private @Nullable Rollback dueRollback;

    /**
     * Creates the state of an unused connection.
     *
     * @param failures called under the lock if a rollback fails, which leaves the connection's state unknown
     */
    WriterUse(WritableReplica replica, ReentrantLock lock, Consumer<Throwable> failures) {
        this.replica = replica;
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
        clientHangs = false;
        inUse = false;
        ended.signalAll();
    }

    /** Records that the running call of a client hangs, if there is such a call. */
    void markHung() {
        clientHangs = client != null;
    }

    boolean clientHangs() {
        return clientHangs;
    }

    /** A rollback operation. */
    interface Rollback {
        void run() throws SQLException;
    }

    /**
     * Reserves the write connection and schedules {@code rollback}. The next call of {@link #takeRollback} returns the
     * task that runs it.
     */
    void scheduleRollback(Rollback rollback) {
        begin(null);
        dueRollback = rollback;
    }

    /** Returns the scheduled rollback, which releases the connection when it is done; null if there is none. */
    @Nullable Effect takeRollback() {
        Rollback rollback = dueRollback;
        dueRollback = null;
        return rollback == null ? null : () -> run(rollback);
    }

    private Runnable run(Rollback rollback) {
        try {
            if (replica.writer().stack().isCurrent()) {
                rollback.run();
            } else {
                LargeStack.run(rollback::run);
            }
            return this::end;
        } catch (SQLException e) {
            return () -> fail(StorageException.of("rolling back a transaction", e));
        } catch (RuntimeException | Error e) {
            return () -> fail(e);
        }
    }

    private void fail(Throwable cause) {
        end();
        failures.accept(cause);
    }

    /** Interrupts the running client statement, if any. */
    void interrupt() {
        try {
            replica.writer().interrupt();
        } catch (SQLException e) {
            throw StorageException.of("interrupting a statement", e);
        }
    }

    /**
     * Takes the connection for internal use. Interrupts its current user and waits until that user has released it.
     *
     * @return false if the database is closing, and a client has kept the connection beyond the grace period
     */
    boolean takeOver() {
        wantedByLog = true;
        replica.flags().setDiscarding(true);
        long sinceNanos = System.nanoTime();
        while (inUse) {
            if (client == null || !replica.flags().isEnding()) {
                sinceNanos = System.nanoTime();
            } else if (abandoned
                    || System.nanoTime() - sinceNanos > replica.flags().graceNanos()) {
                abandoned = true;
                markHung();
                return false;
            }
            interrupt();
            awaitEnd();
        }
        replica.flags().setDiscarding(false);
        wantedByLog = false;
        begin(null);
        return true;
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
