package io.quorlite.internal.sql.storage;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The health of this member's replica of a database: healthy, suspended, out of disk space, or in need of a snapshot.
 * Thread-safe.
 */
final class DatabaseHealth implements Consumer<Throwable> {
    private static final Logger log = Loggers.getLogger(DatabaseHealth.class);

    /**
     * The delay before an SQL database that was taken out of service (suspended) after an unexpected error is reopened.
     */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long id;
    private final Consumer<Throwable> fatal;
    private final Runnable stopApplying;
    private volatile boolean needsSnapshot;
    private volatile @Nullable Throwable suspendedBy;
    private volatile long suspendedNanos;
    private volatile boolean isOutOfSpace;
    private volatile boolean hasHungReader;
    private volatile boolean abandoned;

    /**
     * Creates the state of a healthy replica.
     *
     * @param fatal called with disk errors, which stop the member
     * @param stopApplying stops applying log entries to this database
     */
    DatabaseHealth(long id, Consumer<Throwable> fatal, Runnable stopApplying) {
        this.stopApplying = stopApplying;
        this.id = id;
        this.fatal = fatal;
    }

    /**
     * Handles an error of this SQL database, from any thread. After corruption the replica waits for a snapshot, and a
     * disk error stops the member. Any other error suspends the database: it is out of service until it is reopened
     * after a delay.
     */
    @Override
    public void accept(Throwable error) {
        if (abandoned) {
            log.debug("an error in an abandoned file of the SQL database {}", Long.toHexString(id), error);
        } else if (error instanceof CorruptDatabaseException) {
            markNeedsSnapshot("is corrupt: " + error.getMessage());
        } else if (isDiskError(error)) {
            fatal.accept(error);
        } else {
            suspend(error);
        }
    }

    private static boolean isDiskError(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return true;
            }
            if (cause instanceof SQLException sql
                    && (SqliteError.of(sql).isStorageFailure()
                            || SqliteError.of(sql).isFull())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes this SQL database out of service after an unexpected error, while the member keeps running. The database
     * file is intact, and the member retains the Raft log entries that the database will need when it is reopened.
     */
    private void suspend(Throwable error) {
        log.error(
                "the SQL database {} is suspended on this member after an error, and will be reopened in {} s at the earliest",
                Long.toHexString(id),
                TimeUnit.NANOSECONDS.toSeconds(RETRY_NANOS),
                error);
        suspendedNanos = System.nanoTime();
        suspendedBy = error;
        stopApplying.run(); // last, so that the reads that it wakes can report the error
    }

    /** Logs a hung statement if it is new, and suspends the database unless this member leads. */
    void reportHungStatement(boolean isNew, boolean leads) {
        String reason = "a statement hangs beyond its timeout, probably in an application's function or an extension;"
                + " the database resumes after the statement returns, or after the process is restarted";
        if (!leads && !isSuspended()) {
            suspend(new TimeoutException(reason));
        } else if (isNew) {
            log.error("the SQL database {} accepts no writes on this member: {}", Long.toHexString(id), reason);
        }
    }

    void setHungReader(boolean hangs) {
        if (hangs && !hasHungReader) {
            log.error(
                    "a query in the SQL database {} hangs after its cancellation, probably in an application's function or"
                            + " an extension; the WAL grows until the query returns or the process is restarted",
                    Long.toHexString(id));
        }
        hasHungReader = hangs;
    }

    boolean hasHungReader() {
        return hasHungReader;
    }

    /** Ignores all further errors, because only a hung statement still uses the file. */
    void markAbandoned() {
        log.error(
                "a statement in the SQL database {} hangs while the database closes; its file stays open until the statement"
                        + " returns or the process exits",
                Long.toHexString(id));
        abandoned = true;
    }

    boolean isSuspended() {
        return suspendedBy != null;
    }

    /**
     * Returns whether {@link #RETRY_NANOS} have passed since an error suspended the database, so that it may be
     * reopened.
     */
    boolean isRetryDue() {
        return System.nanoTime() - suspendedNanos >= RETRY_NANOS;
    }

    /** Takes the replica out of service until a snapshot replaces it. */
    void markNeedsSnapshot(String reason) {
        if (!needsSnapshot) {
            log.error(
                    "the SQL database {} needs a snapshot from another member: the local replica {}",
                    Long.toHexString(id),
                    reason);
        }
        needsSnapshot = true;
    }

    /** Stops applying entries, and marks the replica as needing a snapshot, because it lacks commit groups. */
    void markIncomplete(String reason) {
        markNeedsSnapshot(reason);
        stopApplying.run();
    }

    boolean needsSnapshot() {
        return needsSnapshot;
    }

    /** Takes the replica out of service until more disk space is free. */
    void markOutOfSpace() {
        log.error(
                "the SQL database {} is unavailable on this member: not enough disk space to apply"
                        + " committed writes; free disk space, and the database resumes automatically",
                Long.toHexString(id));
        isOutOfSpace = true;
    }

    boolean isOutOfSpace() {
        return isOutOfSpace;
    }

    void requireHealthy() throws SqlFailure {
        if (suspendedBy != null) {
            throw new SqlFailure(
                    SqlFailure.Kind.UNAVAILABLE,
                    "this member has suspended the database after an error (" + suspendedBy
                            + "); retry on another member");
        }
        if (isOutOfSpace) {
            throw new SqlFailure(
                    SqlFailure.Kind.UNAVAILABLE,
                    "this member does not have enough disk space to apply committed writes to the database;"
                            + " free disk space, or retry on another member");
        }
        if (needsSnapshot) {
            throw new SqlFailure(
                    SqlFailure.Kind.UNAVAILABLE,
                    "this member's replica of the database is corrupt, incomplete or diverged, and is waiting"
                            + " for a snapshot; retry on another member, or on a single node run: "
                            + Step.of("recover salvage"));
        }
    }
}
