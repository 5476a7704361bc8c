package io.quorlite.internal.health;

import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.system.PrefixQuota;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One member's state of a prefix quota: its writes in flight and its write rates. Guarded by {@link PrefixQuotas}. */
final class QuotaAccount {
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The number of "quota is full" errors per second above which a member delays those errors, so that clients cannot
     * retry in a tight loop.
     */
    private static final int REJECTIONS_PER_SECOND = 5;

    private final WriteRate rejections;
    private final Map<WriteClass, WriteRate> rates = new EnumMap<>(WriteClass.class);
    private volatile PrefixQuota quota;
    private Growth inFlight = Growth.NONE;
    private long nextWarningNanos;

    /** The heap bytes of the writes that wait for this quota's write rate or for a delayed error. */
    long waitingBytes;

    /** An upper bound on the bytes and keys that a write adds under a key prefix. */
    record Growth(long bytes, long keys) {
        static final Growth NONE = new Growth(0, 0);

        Growth plus(Growth other) {
            return new Growth(bytes + other.bytes, keys + other.keys);
        }

        Growth max(Growth other) {
            return new Growth(Math.max(bytes, other.bytes), Math.max(keys, other.keys));
        }
    }

    QuotaAccount(PrefixQuota quota, long nowNanos) {
        this.quota = quota;
        this.rejections = new WriteRate(REJECTIONS_PER_SECOND, nowNanos);
        this.nextWarningNanos = nowNanos;
    }

    /** Returns the limits. Any thread may call it without a lock. */
    PrefixQuota quota() {
        return quota;
    }

    void change(PrefixQuota changed) {
        if (changed.writesPerSecond() != quota.writesPerSecond()) {
            rates.clear();
        }
        quota = changed;
    }

    /** Returns the rate limiter for a class of writes, or null if the quota does not limit writes per second. */
    @Nullable WriteRate rate(WriteClass writeClass, long nowNanos) {
        return quota.writesPerSecond() == 0
                ? null
                : rates.computeIfAbsent(writeClass, absent -> new WriteRate(quota.writesPerSecond(), nowNanos));
    }

    /** Returns why a write does not fit into the quota in addition to the writes in flight, or null if it fits. */
    @Nullable String spaceError(SpaceUsage used, Growth growth, WriteClass writeClass) {
        long bytes = used.bytes() + inFlight.bytes();
        if (quota.bytes() > 0 && bytes + growth.bytes() - writeClass.reserveBytes(quota.bytes()) > quota.bytes()) {
            return "the prefix " + quota.prefix() + " has reached its quota of " + quota.bytes()
                    + " bytes: its keys and their history take " + bytes + ", and the write needs " + growth.bytes()
                    + "; delete keys and wait for the next compaction, or raise the quota";
        }
        if (quota.keys() > 0 && growth.keys() > 0 && used.keys() + inFlight.keys() + growth.keys() > quota.keys()) {
            return "the prefix " + quota.prefix() + " has reached its quota of " + quota.keys()
                    + " keys; delete keys, or raise the quota";
        }
        return null;
    }

    /** Counts a {@link #spaceError}, and returns the nanoseconds by which to delay it, at most {@code nanosMax}. */
    long rejectionDelayNanos(long nowNanos, long nanosMax) {
        long waitNanos = rejections.waitNanos(nowNanos);
        if (waitNanos <= nanosMax) {
            rejections.charge(nowNanos);
        }
        return Math.min(waitNanos, nanosMax);
    }

    String rateError() {
        return "the prefix " + quota.prefix() + " has reached its quota of " + quota.writesPerSecond()
                + " writes per second; retry later, or raise the quota";
    }

    void reserve(Growth growth) {
        inFlight = inFlight.plus(growth);
    }

    void release(Growth growth) {
        inFlight = inFlight.plus(new Growth(-growth.bytes(), -growth.keys()));
    }

    /** Returns whether to log a rejection, which is true at most once a minute. */
    boolean tryWarn(long nowNanos) {
        if (nowNanos - nextWarningNanos < 0) {
            return false;
        }
        nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
        return true;
    }
}
