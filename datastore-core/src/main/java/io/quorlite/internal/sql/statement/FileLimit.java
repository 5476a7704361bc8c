package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.ApplySpace;
import io.quorlite.internal.sql.common.SpaceLedger;
import io.quorlite.internal.sql.common.SpaceLedger.Use;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.common.StatementLimits;
import io.quorlite.internal.sql.common.WriteRejection;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.SQLException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A size limit on an SQL database's file, enforced by SQLite's {@code max_page_count}. While a client's statement runs,
 * the limit comes from the {@link SqlQuota} and from the disk space that the statement has reserved; while a committed
 * log entry is applied, from the free disk space. The limit must be lifted for all other writes, such as commits and
 * the replay of preempted transactions. Used only by the holder of the database's write lock.
 */
public final class FileLimit {
    /**
     * With at least this many free disk bytes, the database file gets no size limit while a log entry is applied. The
     * periodic check of free space during statements is then enough.
     */
    private static final long UNLIMITED_ABOVE_FREE_BYTES = 16L << 30;

    /** The disk space that each added byte takes until its group is applied: in the WAL, the Raft log and the file. */
    private static final int GROUP_COPIES = 3;

    /** The number of times that each written page takes disk space: once in the WAL and once in the database file. */
    private static final int COPIES = 2;

    private static final String PAGES_MAX = "PRAGMA max_page_count";

    private final SqlWriter writer;
    private final StatementLimits limits;
    private final SqlQuota quota;
    private final long database;
    private final ApplySpace space;
    private final SpaceLedger ledger;
    private final SpaceLedger.Reservation reservation;
    private final long pageBytes;
    private final long unlimited;
    private final LongSupplier committedBytes;
    private boolean on;
    private boolean limitedByDisk;
    private boolean reserving; // whether the reservation includes a share for the running statement
    private Use use = Use.GROWTH;
    private @Nullable Supplier<@Nullable WriteRejection> rejectionCheck; // null unless a client's write is running
    private @Nullable WriteRejection rejection;

    /**
     * Creates a file size limit that is not in force until {@link #setForClient} or {@link #setForLog} is called.
     *
     * @param database the database id
     * @param reservation the reservation of the database's open commit group
     */
    public FileLimit(
            SqlWriter writer,
            SqlQuota quota,
            long database,
            ApplySpace space,
            SpaceLedger.Reservation reservation,
            LongSupplier committedBytes)
            throws SQLException {
        this.writer = writer;
        this.limits = writer.limits();
        this.quota = quota;
        this.database = database;
        this.space = space;
        this.ledger = space.ledger();
        this.reservation = reservation;
        this.committedBytes = committedBytes;
        this.pageBytes = writer.queryPragma("PRAGMA page_size");
        this.unlimited = writer.queryPragma(PAGES_MAX);
    }

    /**
     * Limits the file for a client's statement, until {@link #endClient}. A file above its quota cannot grow, except
     * through a deletion. Ample disk space sets no limit, because a limit slows every statement.
     *
     * @param share the fraction of the available disk space to reserve for the statement
     * @param knownBytes the size of the statement's parameters, for which space is reserved in addition
     * @param check polled while the statement runs; if it returns a reason to reject writes, the statement is aborted
     */
    public void setForClient(
            Use statementUse, double share, long knownBytes, Supplier<@Nullable WriteRejection> check) {
        use = statementUse;
        rejectionCheck = check;
        limits.setUse(use);
        long onDisk = Long.MAX_VALUE;
        if (ledger.available(use) < SpaceLedger.AMPLE_BYTES) {
            reserving = true;
            onDisk = number("PRAGMA page_count") * pageBytes
                    + reservation.addShare(use, share, GROUP_COPIES * knownBytes) / GROUP_COPIES;
        }
        long inQuota = use == Use.GROWTH ? quota.bytesFor(database) : Long.MAX_VALUE;
        limitedByDisk = onDisk < inQuota;
        long bytes = Math.min(onDisk, inQuota);
        if (bytes != Long.MAX_VALUE) {
            pages(bytes / pageBytes);
        }
    }

    /** Ends a client's statement. Keeps as much of the reservation as the open commit group's new pages need. */
    public void endClient() {
        rejectionCheck = null;
        rejection = null;
        limits.setUse(null);
        lift();
        if (reserving) {
            reserving = false;
            long added = Math.max(0, number("PRAGMA page_count") * pageBytes - committedBytes.getAsLong());
            long kept = Math.min(reservation.bytes(), GROUP_COPIES * added);
            var unusedDecrease = reservation.resize(use, kept, kept);
        }
    }

    /** Returns whether the client's running statement must be aborted. */
    boolean isWriteRejected() {
        if (rejectionCheck != null && rejection == null) {
            rejection = rejectionCheck.get();
        }
        return rejection != null;
    }

    /** Returns whether the statement that failed with {@code failure} had reserved too little disk space. */
    public boolean exceededReservation(SqlFailure failure) {
        return rejectionCheck != null && limitedByDisk && SqliteError.isFull(failure.code());
    }

    /**
     * Limits the file size while a log entry is applied, until {@link #lift}: the file may grow by half the free disk
     * space. Sets no limit if ample space is free.
     */
    void setForLog() {
        long free = space.freeBytes();
        if (free < UNLIMITED_ABOVE_FREE_BYTES) {
            pages(number("PRAGMA page_count") + free / COPIES / pageBytes);
        }
    }

    /** Removes the limit, if one is set. */
    void lift() {
        if (on) {
            pages(unlimited);
            on = false;
        }
    }

    private void pages(long max) {
        on = true;
        var unusedAsSet = number(PAGES_MAX + " = " + Math.min(unlimited, Math.max(1, max)));
    }

    private long number(String pragma) {
        try {
            return writer.queryPragma(pragma);
        } catch (SQLException e) {
            throw StorageException.of("setting the size limit of a database file", e);
        }
    }

    /** Returns whether the disk is too full to continue applying log entries. */
    boolean isDiskFull() {
        return space.isExhausted();
    }

    /**
     * Returns the reason, such as a full disk or an exceeded quota, for which the client's statement failed with
     * {@code failure}. Returns null if the failure had another cause.
     */
    public @Nullable WriteRejection rejection(SqlFailure failure) {
        if (failure.kind() == SqlFailure.Kind.CANCELLED) {
            return rejection;
        }
        if (rejectionCheck == null || !SqliteError.isFull(failure.code())) {
            return null;
        }
        if (isWriteRejected()) { // report a full disk in preference to the quota
            return rejection;
        }
        if (limitedByDisk) {
            return ledger.rejection(use);
        }
        return quota.bytes() == 0 ? null : quota.rejection();
    }
}
