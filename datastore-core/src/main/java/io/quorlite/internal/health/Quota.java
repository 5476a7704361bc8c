package io.quorlite.internal.health;

/** A size limit at which a member rejects writes that add data. It can be changed at run time. Thread-safe. */
public final class Quota {
    /** The advice for a store that fills up with its history. */
    public static final String COMPACTION_ADVICE =
            "to compact automatically, set compaction.retention, or historyRetention in an embedded store's DatastoreConfig";

    /**
     * The divisor of the quota that gives the cap on {@code rejectedGrowth}, the remembered size of a rejected write.
     * The quota alarm stays active until a write of that size would fit, so without the cap one huge write could keep
     * the alarm active forever.
     */
    private static final int REJECTED_GROWTH_DIVISOR = 10;

    private static final long NO_REJECTION = Long.MAX_VALUE;

    private volatile long bytes;
    /** The bytes that the largest rejected write would have added; reset to 0 once that write would fit. */
    private volatile long rejectedGrowth;

    /**
     * The data size in bytes at which the latest write was rejected, or {@link #NO_REJECTION} after a write was
     * admitted or the alarm was disarmed. It keeps the alarm active after a write that exceeds the cap on
     * {@code rejectedGrowth}.
     */
    private volatile long rejectedAt = NO_REJECTION;

    /** Whether a client has disarmed the alarm, and no write that adds data was checked since. */
    private volatile boolean disarmed;

    Quota(long bytes) {
        set(bytes);
    }

    public long bytes() {
        return bytes;
    }

    /** Sets the limit, effective from the next write. */
    public void set(long newBytes) {
        if (newBytes <= 0) {
            throw new IllegalArgumentException("quotaBytes must be positive: " + newBytes);
        }
        if (newBytes != bytes) {
            forgetRejection();
            disarmed = false;
        }
        bytes = newBytes;
    }

    /**
     * Returns whether data of {@code inUse} bytes may grow by {@code growth} bytes. If not, remembers the size of the
     * rejected write for {@link #isExhausted}.
     */
    public boolean admits(long inUse, long growth) {
        if (growth == 0) {
            return true;
        }
        if (disarmed) {
            disarmed = false;
        }
        if (inUse + growth < bytes) {
            forgetRejection();
            return true;
        }
        rejectedAt = inUse;
        rejectedGrowth = Math.max(rejectedGrowth, Math.min(growth, bytes / REJECTED_GROWTH_DIVISOR));
        return false;
    }

    /**
     * Returns whether the quota alarm is active. After a rejected write, the alarm stays active until that write would
     * fit. If the write was larger than a tenth of the quota and that tenth is free, the alarm ends when the data
     * shrinks or another write is admitted.
     */
    boolean isExhausted(long inUse) {
        if (disarmed) {
            return false;
        }
        if (inUse >= rejectedAt || inUse + rejectedGrowth >= bytes) {
            return true;
        }
        rejectedGrowth = 0;
        forgetRejection();
        return false;
    }

    /** Ends the alarm, as in etcd: the quota still applies, and the next rejected write raises the alarm again. */
    void disarm() {
        rejectedGrowth = 0;
        forgetRejection();
        disarmed = true;
    }

    private void forgetRejection() {
        if (rejectedAt != NO_REJECTION) { // avoids a volatile write for every admitted write
            rejectedAt = NO_REJECTION;
        }
    }
}
