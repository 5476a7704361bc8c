package io.quorlite.sql;

import io.quorlite.jdbc.session.LargeStack;
import io.quorlite.sqlite.ReadConnection;
import io.quorlite.sqlite.SqliteDatabase;
import io.quorlite.sqlite.StorageException;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Read connections of a database: some are kept, more are opened while they are needed. As long as nothing changes, they stay with
 * the state that they saw last. So whoever changes the database says so before and after. Thread-safe.
 */
final class SqlReaders implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SqlReaders.class);
    private static final int KEPT = 4;
    private static final int MAX = 64;
    private static final int LARGE_MAX = MAX / 2;
    private static final long WAIT_SECONDS_MAX = 10;
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SqliteDatabase<SqlReader> database;
    private final LongSupplier tempBytesMax;
    private final Changes changes = new Changes();
    private final Semaphore free = new Semaphore(MAX, true);
    private final Semaphore large = new Semaphore(LARGE_MAX);
    private final ArrayDeque<ReadConnection<SqlReader>> kept = new ArrayDeque<>(); // guards what follows, too
    private final Set<ReadConnection<SqlReader>> lent = new HashSet<>();
    private boolean closed;

    /** @param tempBytesMax see {@link StatementLimits#limitTempFiles} */
    SqlReaders(SqliteDatabase<SqlReader> database, LongSupplier tempBytesMax) {
        this.tempBytesMax = tempBytesMax;
        this.database = database;
    }

    /**
     * A commit is about to come. Nobody who idles keeps the state before it: the WAL could not start over.
     *
     * @param ofSchema whether it may change tables or columns
     */
    void changing(boolean ofSchema) {
        changes.begun(ofSchema);
        List<ReadConnection<SqlReader>> broken = new ArrayList<>();
        synchronized (kept) {
            kept.removeIf(connection -> !leaves(connection) && broken.add(connection));
        }
        broken.forEach(SqlReaders::close);
    }

    /** It has come, or will not. */
    void changed(boolean ofSchema) {
        changes.ended(ofSchema);
    }

    /** One that sees the newest state, and no later one. To be given back. */
    ReadConnection<SqlReader> take() throws SqlFailure {
        ReadConnection<SqlReader> taken = lend();
        boolean sees = false;
        try {
            taken.reader().see(changes);
            sees = true;
            return taken;
        } finally {
            if (!sees) {
                giveBack(taken, false);
            }
        }
    }

    private ReadConnection<SqlReader> lend() throws SqlFailure {
        try {
            if (!free.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                throw SqlFailure.conflict(MAX + " transactions read already; repeat this one later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlFailure.cancelled();
        }
        synchronized (kept) {
            if (closed) {
                free.release();
                throw SqlFailure.closedHere();
            }
            ReadConnection<SqlReader> taken = kept.pollFirst();
            if (taken != null) {
                lent.add(taken);
                return taken;
            }
        }
        return opened();
    }

    /** Without the lock, for which commits would wait. */
    private ReadConnection<SqlReader> opened() {
        ReadConnection<SqlReader> opened = null;
        try {
            opened = LargeStack.call(database::openReader); // parses the schema
        } finally {
            if (opened == null) {
                free.release();
            }
        }
        opened.reader().limits().limitTempFiles(tempBytesMax);
        synchronized (kept) {
            lent.add(opened);
        }
        return opened;
    }

    /**
     * Leaves a connection with a client that reads a large answer bit by bit.
     *
     * @return to be run once, instead of {@link #giveBack}
     * @throws SqlFailure if there are too many such already
     */
    Runnable keep(ReadConnection<SqlReader> connection) throws SqlFailure {
        if (!large.tryAcquire()) {
            throw SqlFailure.conflict(LARGE_MAX + " large answers are being read already; repeat this one later");
        }
        return () -> {
            large.release();
            giveBack(connection);
        };
    }

    void giveBack(ReadConnection<SqlReader> connection) {
        giveBack(connection, leaves(connection));
    }

    private void giveBack(ReadConnection<SqlReader> connection, boolean usable) {
        boolean surplus;
        synchronized (kept) {
            lent.remove(connection);
            surplus = !usable || closed || kept.size() >= KEPT;
            surplus |= !surplus
                    && !leaves(connection); // again: a change that has begun since looks at those alone that are kept
            if (!surplus) {
                kept.addFirst(connection); // its pages are in its cache
            }
        }
        try {
            if (surplus) {
                close(connection);
            }
        } finally {
            free.release();
        }
    }

    /** Has it keep nothing that is old. False where it is of no use any more. */
    private boolean leaves(ReadConnection<SqlReader> connection) {
        try {
            connection.reader().leave(changes);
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
            throw StorageException.of("closing a reader", e);
        } finally {
            connection.close();
        }
    }

    /** Ends the queries that run, and waits for those who have a connection: closed under its reader it could end the process. */
    @Override
    public void close() {
        synchronized (kept) {
            closed = true;
            kept.forEach(SqlReaders::close);
            kept.clear();
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        boolean all = false;
        while (!all && System.nanoTime() < end) {
            interruptLent();
            all = free.tryAcquire(MAX);
            if (!all) {
                LockSupport.parkNanos(LOOK_AGAIN_NANOS);
            }
        }
        if (all) {
            free.release(MAX); // who asks now is told
        } else {
            log.warn("a transaction reads on after {} s, its connection stays open", WAIT_SECONDS_MAX);
        }
    }

    private void interruptLent() {
        synchronized (kept) {
            lent.forEach(connection -> connection.reader().interrupt());
        }
    }
}
