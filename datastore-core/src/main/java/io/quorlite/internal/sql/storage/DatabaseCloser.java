package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.session.OpenSessions;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * The ordered shutdown of a database's components. It does not wait for a hung statement: the statement keeps the open
 * file, which may be replaced or deleted, but not opened again. Thread-safe.
 */
final class DatabaseCloser {
    private static final Logger log = Loggers.getLogger(DatabaseCloser.class);

    /** How long an interrupted statement may take to return. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The grace period if a statement is already known to hang, and the interval at which that statement is polled. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final OnDemandDatabase file;
    private final ApplyQueue queue;
    private final OpenSessions sessions;
    private final DatabaseHealth health;
    private volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);
    private volatile long usedNanos;

    DatabaseCloser(OnDemandDatabase file, ApplyQueue queue, OpenSessions sessions, DatabaseHealth health) {
        this.file = file;
        this.queue = queue;
        this.sessions = sessions;
        this.health = health;
    }

    /** Returns a future that is incomplete while a hung statement keeps the file of the closed database open. */
    CompletableFuture<Boolean> released() {
        return released;
    }

    /** Shortens the grace period by the time that was spent on hung statements of other databases. */
    void shortenGrace(long nanos) {
        usedNanos = nanos;
    }

    /**
     * Stops the log and the clients, and then closes an open file, unless a statement hangs.
     *
     * @param mayWrite false after a disk error, or if the file is about to be deleted
     */
    void close(boolean mayWrite) {
        if (!released.isDone()) {
            return;
        }
        long graceNanos = file.hasHungWriter() || health.hasHungReader()
                ? POLL_NANOS
                : Math.max(POLL_NANOS, GRACE_NANOS - usedNanos);
        queue.stop();
        file.abortApplying(graceNanos);
        queue.close();
        OpenDatabase ended = file.detach();
        if (ended == null) {
            var unused = sessions.closeWithin(graceNanos);
            return;
        }
        ended.scheduler().retire(); // wakes the clients that wait for replication
        boolean writerHangs = ended.scheduler().isUsedByClient();
        boolean returned = sessions.closeWithin(writerHangs ? POLL_NANOS : graceNanos) && !writerHangs;
        file.awaitPersisted();
        if (returned) {
            ended.readers().close();
            LargeStack.run(mayWrite ? ended.replica()::close : ended.replica()::abandon);
            return;
        }
        try {
            if (mayWrite) {
                ended.replica().persist(); // after an online restore, no log could replay these commits
            }
        } catch (IOException e) {
            health.accept(e);
        }
        health.markAbandoned();
        ended.readers().stopLending();
        Runnable abandon = LargeStack.call(ended.replica()::beginAbandoning);
        released = new CompletableFuture<>();
        DaemonThreads.start("sql-hung", () -> closeAfterReturn(ended, abandon));
    }

    private void closeAfterReturn(OpenDatabase ended, Runnable abandon) {
        try {
            while (!sessions.closeWithin(0) || ended.scheduler().isUsedByClient()) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            ended.scheduler().retire(); // rolls the statement back
            ended.readers().close();
            LargeStack.run(abandon::run);
            released.complete(true);
        } catch (RuntimeException e) {
            log.warn("cannot close {} after its hung statement; restart the process", file.path(), e);
        }
    }
}
