package io.quorlite.internal.health;

/** A size limit at which a member rejects writes that add data. It can be changed at run time. Thread-safe. */
public final class Quota {
    /**
     * The divisor of the quota that gives the cap on {@code rejectedGrowth}, the remembered size of a rejected write.
     * The quota alarm stays active until a write of that size would fit, so without the cap one huge write could keep
     * the alarm active forever.
     */
    private static final int REJECTED_GROWTH_DIVISOR = 10;

    private volatile long bytes;
    /** The bytes that the largest rejected write would have added; reset to 0 once that write would fit. */
    private volatile long rejectedGrowth;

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
        bytes = newBytes;
    }

    /**
     * Returns whether data of {@code inUse} bytes may grow by {@code growth} bytes. If not, remembers the size of the
     * rejected write for {@link #isExhausted}.
     */
    public boolean admits(long inUse, long growth) {
        if (growth == 0 || inUse + growth < bytes) {
            return true;
        }
        rejectedGrowth = Math.max(rejectedGrowth, Math.min(growth, bytes / REJECTED_GROWTH_DIVISOR));
        return false;
    }

    /**
     * Returns whether the quota alarm is active. After a rejected write, the alarm stays active until that write would
     * fit.
     */
    boolean isExhausted(long inUse) {
        if (inUse + rejectedGrowth < bytes) {
            rejectedGrowth = 0;
            return false;
        }
        return true;
    }
}
