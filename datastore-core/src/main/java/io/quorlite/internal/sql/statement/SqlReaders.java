package io.quorlite.internal.sql.statement;

import io.quorlite.common.internal.HeapBudget;
import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.ChangeCounter;
import io.quorlite.internal.sql.common.ProcessUsage;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.storage.sqlite.ReadConnection;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * The pool of a database's read connections. It keeps a few idle ones and opens more on demand. An idle connection
 * keeps its read transaction open while the database is unchanged, so the writer must call {@link #changing} before and
 * {@link #changed} after each commit. Thread-safe.
 */
public final class SqlReaders implements AutoCloseable {
    private static final Logger log = Loggers.getLogger(SqlReaders.class);
    /** The limit of idle connections of each kind: replayable or not. */
    private static final int IDLE_MAX = 4;

    private static final int MAX = 64;
    private static final int LARGE_MAX = MAX / 2;
    private static final long WAIT_SECONDS_MAX = 10;
    /**
     * The age from which a read transaction is aborted if the WAL is above a hard limit. Younger read transactions are
     * allowed to finish.
     */
    private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /**
     * Limits how many read connections open transactions may hold, across all databases in this process. These
     * connections do not count against each database's limit of {@link #MAX}. A read connection takes up to 1 MiB of
     * native memory and two file descriptors.
     */
    private static final Semaphore TRANSACTIONS = new Semaphore(
            (int) Math.min(Math.min(1_000, HeapBudget.bytes() >> 19), ProcessUsage.descriptorsMax() / 16));

    /** The time at which a connection was borrowed, and the task that makes the borrower return it. */
    private record Loan(long sinceNanos, Runnable abort) {}

    private final SqliteDatabase<SqlReader> database;
    private final LongSupplier tempBytesMax;
    private final SpaceLedger ledger;
    private final Lock gate;
    private final LongSupplier committedSequence;
    private final ChangeCounter changes = new ChangeCounter();
    private final Semaphore free = new Semaphore(MAX, true);
    private final Semaphore large = new Semaphore(LARGE_MAX);
    private final ArrayDeque<ReadConnection<SqlReader>> idle =
            new ArrayDeque<>(); // idle connections; this deque's lock also guards the fields below
    private final Map<ReadConnection<SqlReader>, Loan> borrowed = new HashMap<>();
    private final Set<ReadConnection<SqlReader>> heldByTransactions = new HashSet<>();
    private boolean closed;

    /**
     * Creates an empty pool.
     *
     * @param tempBytesMax supplies the limit on the total size of SQLite's temporary files, in bytes
     * @param gate the lock to hold while a connection is opened or takes its snapshot
     * @param committedSequence supplies the sequence number of the last applied commit group; called under {@code gate}
     */
    public SqlReaders(
            SqliteDatabase<SqlReader> database,
            LongSupplier tempBytesMax,
            SpaceLedger ledger,
            Lock gate,
            LongSupplier committedSequence) {
        this.gate = gate;
        this.committedSequence = committedSequence;
        this.tempBytesMax = tempBytesMax;
        this.ledger = ledger;
        this.database = database;
    }

    /**
     * Announces a commit. Ends the read transactions of idle connections, which would prevent the WAL from being reset.
     *
     * @param ofSchema whether the commit may change the schema
     */
    public void changing(boolean ofSchema) {
        changes.begun(ofSchema);
        List<ReadConnection<SqlReader>> broken = new ArrayList<>();
        synchronized (idle) {
            idle.removeIf(connection -> !endOutdatedRead(connection) && broken.add(connection));
        }
        broken.forEach(SqlReaders::close);
    }

    /** Reports that the commit announced by {@link #changing} has completed or failed. */
    public void changed(boolean ofSchema) {
        changes.ended(ofSchema);
    }

    /**
     * Borrows a connection with a read transaction on the latest committed state. The caller must return it with
     * {@link #release}.
     */
    public ReadConnection<SqlReader> borrow() throws SqlFailure {
        return borrow(() -> {}, false);
    }

    /**
     * Borrows a connection like {@link #borrow()}.
     *
     * @param abort makes the borrower return the connection soon; called repeatedly by {@link #abortOld}, and must not
     *     block
     * @param replayable whether the write connection may have to repeat the results, which slows date functions
     */
    public ReadConnection<SqlReader> borrow(Runnable abort, boolean replayable) throws SqlFailure {
        ReadConnection<SqlReader> taken = lend(abort, replayable);
        boolean begun = false;
        try {
            taken.reader().beginRead(changes, gate, committedSequence);
            begun = true;
            return taken;
        } finally {
            if (!begun) {
                release(taken, false);
            }
        }
    }

    /** Aborts the read transactions that are older than two seconds, because they keep the WAL above a hard limit. */
    public void abortOld() {
        long now = System.nanoTime();
        List<Loan> old;
        synchronized (idle) {
            old = borrowed.values().stream()
                    .filter(loan -> now - loan.sinceNanos() >= OLD_NANOS)
                    .toList();
        }
        old.forEach(loan -> loan.abort().run());
    }

    private ReadConnection<SqlReader> lend(Runnable abort, boolean replayable) throws SqlFailure {
        try {
            if (!free.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw SqlFailure.conflict(
                        "too many concurrent reads: all " + MAX + " readers of the database were busy for "
                                + WAIT_SECONDS_MAX + " s; end idle transactions, or retry later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
        synchronized (idle) {
            if (closed) {
                free.release();
                throw SqlFailure.databaseClosed();
            }
            for (Iterator<ReadConnection<SqlReader>> each = idle.iterator(); each.hasNext(); ) {
                ReadConnection<SqlReader> taken = each.next();
                if (taken.reader().isReplayable() == replayable) {
                    each.remove();
                    borrowed.put(taken, new Loan(System.nanoTime(), abort));
                    return taken;
                }
            }
        }
        ReadConnection<SqlReader> opened = opened(abort);
        if (replayable) {
            opened.reader().makeReplayable();
        }
        return opened;
    }

    private int idleCount(boolean replayable) {
        int count = 0;
        for (ReadConnection<SqlReader> connection : idle) {
            count += connection.reader().isReplayable() == replayable ? 1 : 0;
        }
        return count;
    }

    /** Opens a new connection, without blocking other clients of the pool. */
    private ReadConnection<SqlReader> opened(Runnable abort) {
        ReadConnection<SqlReader> opened = null;
        gate.lock();
        try {
            opened = LargeStack.call(database::openReader); // needs a large stack, because opening parses the schema
        } finally {
            gate.unlock();
            if (opened == null) {
                free.release();
            }
        }
        opened.reader().limits().limitTempFiles(tempBytesMax);
        opened.reader().limits().limitDisk(ledger);
        synchronized (idle) {
            borrowed.put(opened, new Loan(System.nanoTime(), abort));
        }
        return opened;
    }

    /**
     * Lets a client keep a connection while it streams a large result.
     *
     * @return a task that returns the connection; run it exactly once, instead of {@link #release}
     * @throws SqlFailure if too many large results are already being streamed
     */
    public Runnable keep(ReadConnection<SqlReader> connection) throws SqlFailure {
        if (!large.tryAcquire()) {
            throw SqlFailure.conflict("too many large result sets are being read concurrently: the limit is "
                    + LARGE_MAX + "; retry the query later");
        }
        return () -> {
            large.release();
            release(connection);
        };
    }

    /**
     * Notes that a transaction keeps a borrowed connection between its statements, so that idle transactions do not
     * block other readers.
     */
    public void holdForTransaction(ReadConnection<SqlReader> connection) {
        if (TRANSACTIONS.tryAcquire()) {
            synchronized (idle) {
                heldByTransactions.add(connection);
            }
            free.release();
        }
    }

    public void release(ReadConnection<SqlReader> connection) {
        release(connection, endOutdatedRead(connection));
    }

    private void release(ReadConnection<SqlReader> connection, boolean usable) {
        boolean surplus;
        boolean ofTransaction;
        synchronized (idle) {
            ofTransaction = heldByTransactions.contains(connection);
            borrowed.remove(connection);
            surplus = !usable || closed || idleCount(connection.reader().isReplayable()) >= IDLE_MAX;
            surplus |= !surplus
                    // Check again under the lock: a commit that began since the first check has ended the read
                    // transactions of idle connections only, not this one's.
                    && !endOutdatedRead(connection);
            if (!surplus) {
                heldByTransactions.remove(connection);
                idle.addFirst(connection); // reuse this connection first, because its page cache is warm
            }
        }
        try {
            if (surplus) {
                close(connection);
            }
        } finally {
            if (surplus && ofTransaction) {
                synchronized (idle) {
                    heldByTransactions.remove(
                            connection); // remove last: the pool's close() waits until this set is empty
                }
            }
            (ofTransaction ? TRANSACTIONS : free).release();
        }
    }

    /** Ends the connection's read transaction if it is outdated. Returns false if the connection is broken. */
    private boolean endOutdatedRead(ReadConnection<SqlReader> connection) {
        try {
            connection.reader().endReadIfOutdated(changes);
            return true;
        } catch (SqlFailure e) {
            return false;
        }
    }

    private static void close(ReadConnection<SqlReader> connection) {
        LargeStack.run(() -> closeHere(connection));
    }

    private static void closeHere(ReadConnection<SqlReader> connection) {
        try {
            connection.reader().close();
        } catch (SQLException e) {
            throw StorageException.of("closing a read connection", e);
        } finally {
            connection.close();
        }
    }

    /**
     * Interrupts running queries, and waits for borrowed connections to be returned. Closing a connection that is in
     * use could crash the process.
     */
    @Override
    public void close() {
        stopLending();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        boolean all = false;
        while (!all && System.nanoTime() < end) {
            interruptLent();
            synchronized (idle) {
                all = heldByTransactions.isEmpty() && free.tryAcquire(MAX);
            }
            if (!all) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        if (all) {
            free.release(MAX); // so that a later borrow() fails immediately instead of waiting for a permit
        } else {
            log.warn(
                    "a read transaction is still running {} s after its database began to close; leaving its"
                            + " connection open",
                    WAIT_SECONDS_MAX);
        }
    }

    /** Closes the idle connections, and each borrowed one when it is returned. */
    public void stopLending() {
        synchronized (idle) {
            closed = true;
            idle.forEach(SqlReaders::close);
            idle.clear();
        }
    }

    /**
     * Returns the highest number of these checks through which one query has ignored its cancellation. Call it every
     * second.
     */
    public long checkCancelled() {
        synchronized (idle) {
            return borrowed.keySet().stream()
                    .mapToLong(connection -> connection.reader().checkCancelled())
                    .max()
                    .orElse(0);
        }
    }

    private void interruptLent() {
        synchronized (idle) {
            borrowed.keySet().forEach(connection -> connection.reader().interrupt());
        }
    }
}
