package io.quorlite.sql;

import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.sqlite.StorageException;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whether a database's writer is in use: by who has the turn, or for the log, which comes first and interrupts. Guarded by the lock of
 * {@link WriterTurns}.
 */
final class WriterUse {
    private static final long INTERRUPT_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SqlWriter writer;
    private final ReentrantLock lock;
    private final Consumer<Throwable> failures;
    private final Condition ended;
    private @Nullable Turn client; // that uses it
    private boolean now;
    private boolean wantedByLog;

    /** @param failures hears that something could not be undone, so that nobody knows what the writer would keep */
    WriterUse(SqlWriter writer, ReentrantLock lock, Consumer<Throwable> failures) {
        this.writer = writer;
        this.lock = lock;
        this.failures = failures;
        this.ended = lock.newCondition();
    }

    /** The client that uses it; null where nobody does, or the log. */
    @Nullable Turn client() {
        return client;
    }

    /** Whether somebody may begin. */
    boolean isFree() {
        return !now && !wantedByLog;
    }

    /** @param turn null for the log */
    void begin(@Nullable Turn turn) {
        client = turn;
        now = true;
    }

    void end() {
        client = null;
        now = false;
        ended.signalAll();
    }

    /** A way to take something back. */
    interface Undoing {
        void run() throws SQLException;
    }

    /** Uses the writer to undo something. That may take long: it is done without the lock, which the caller has once. */
    void undo(Undoing undoing) {
        begin(null);
        lock.unlock();
        try {
            if (writer.stack().isCurrent()) {
                undoing.run();
            } else {
                LargeStack.run(undoing::run);
            }
        } catch (SQLException e) {
            failures.accept(StorageException.of("undoing a transaction", e));
        } catch (RuntimeException | Error e) {
            failures.accept(e);
        } finally {
            lock.lock();
            end();
        }
    }

    /** Ends a client's statement that runs, if one does. */
    void interrupt() {
        try {
            writer.interrupt();
        } catch (SQLException e) {
            throw StorageException.of("ending a statement", e);
        }
    }

    /** Begins for the log, as soon as whoever uses the writer has let go of it. */
    void takeOver() {
        wantedByLog = true;
        writer.setUnwanted(true);
        while (now) {
            interrupt();
            awaitEnd();
        }
        writer.setUnwanted(false);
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
