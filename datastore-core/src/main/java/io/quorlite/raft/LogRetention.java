package io.quorlite.raft;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Delays log compaction while a member that is connected or receiving a snapshot has not reached the last snapshot
 * record. Otherwise that member would need another snapshot, and under load it would never catch up. The delay is
 * limited by entries, bytes, time and free disk space; at a limit the log is compacted and retention starts again.
 * SOFAJRaft compacts only up to the previous record, so the log can grow to twice the limits. Confined to the apply
 * thread.
 */
final class LogRetention {
    /** Limited because the log keeps a few bytes in memory per entry, and scans all entries when it is opened. */
    static final long ENTRIES_MAX = 2_000_000;

    static final long BYTES_MAX = 2L << 30;

    static final long NANOS_MAX = TimeUnit.HOURS.toNanos(4);

    /** The retained log may use at most 1/{@code FREE_SHARE} of the free disk space. */
    static final int FREE_SHARE = 2;

    /** Reports whether other members still need old log entries. */
    interface FollowerNeeds {
        /**
         * Returns whether another member still needs entries at or before {@code index}.
         *
         * @param away whether to count a disconnected member that may return shortly
         */
        boolean needs(long index, boolean away);
    }

    private final FollowerNeeds members;
    private final LongSupplier freeBytes;
    private final LongSupplier nanoTime;
    private long heldRecord = -1;
    private long sinceNanos;

    LogRetention(FollowerNeeds members, LongSupplier freeBytes, LongSupplier nanoTime) {
        this.members = members;
        this.freeBytes = freeBytes;
        this.nanoTime = nanoTime;
    }

    /** Returns whether a member has not yet reached the index {@code record}. May be called from any thread. */
    boolean isNeeded(long record) {
        return members.needs(record, true);
    }

    /**
     * Returns whether the next snapshot record, and with it compaction, must be delayed.
     *
     * @param record the index of the last snapshot record
     * @param entries the number of entries applied since that record
     * @param bytes the size of those entries
     * @param away as in {@link FollowerNeeds#needs}
     */
    boolean shouldRetain(long record, long entries, long bytes, boolean away) {
        if (entries >= ENTRIES_MAX || bytes >= BYTES_MAX || !members.needs(record, away)) {
            return false;
        }
        if (heldRecord != record) {
            heldRecord = record;
            sinceNanos = nanoTime.getAsLong();
        }
        return nanoTime.getAsLong() - sinceNanos < NANOS_MAX && bytes <= freeBytes.getAsLong() / FREE_SHARE;
    }
}
