package io.quorlite.agent.node;

import java.util.concurrent.TimeUnit;

/**
 * The policy that decides when a node runs a full collection, and how much of the old generation stays free afterwards.
 *
 * <p>A busy node gets much headroom, because the young generation grows with the old one. A quiet node gets little. Each
 * change between the two costs a full collection, which pauses requests and watches, so a node under intermittent load keeps
 * the larger heap. {@link HeapSizer} takes the samples and runs the collections. Does no I/O; not thread-safe.
 */
final class HeapPolicy {
    private static final long BUSY_HEADROOM_BYTES = 64L << 20;
    private static final long QUIET_HEADROOM_BYTES = 8L << 20;

    /** A node that allocates this much between two samples is busy. That takes a few thousand requests a second. */
    private static final long BUSY_ALLOCATION_BYTES = 32L << 20;

    /** A busy node becomes quiet after this many samples below {@link #BUSY_ALLOCATION_BYTES}. */
    private static final int SAMPLES_UNTIL_QUIET = 3;

    /** Replaces {@link #SAMPLES_UNTIL_QUIET} if the load returned within {@link #SHRINK_INTERVAL_NANOS} of shrinking the heap. */
    private static final int SAMPLES_UNTIL_QUIET_IF_INTERMITTENT = 60;

    /** The next collection waits at least this many times the last pause, which limits pauses to 2 % of the time. */
    private static final int BACKOFF_FACTOR = 50;

    /** The minimum time between two collections that shrink the heap of a quiet node. */
    private static final long SHRINK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The state of the old generation at one moment.
     *
     * @param liveBytes the bytes that survived the last full collection
     * @param allocatedBytes the bytes allocated in the young generation since the previous sample
     */
    record Sample(long nanos, long liveBytes, long usedBytes, long committedBytes, long allocatedBytes) {}

    private final long bytesMax;
    private Sample last;
    private int samplesUntilQuiet;
    private boolean intermittent;
    private long backoffEndNanos;
    private long nextShrinkNanos;

    /** The smallest live size since the live size last jumped. */
    private long baselineBytes;

    /** A jump of the live size may be a large range response in flight, so a later collection has to confirm the jump. */
    private boolean jumpUnconfirmed;

    private long jumpNanos;

    /**
     * Creates a policy from the first sample.
     *
     * @param bytesMax the maximum size of the old generation
     */
    HeapPolicy(long bytesMax, Sample first) {
        this.bytesMax = bytesMax;
        this.last = first;
        this.backoffEndNanos = first.nanos;
        this.nextShrinkNanos = first.nanos;
        this.baselineBytes = first.liveBytes;
    }

    /** Records the next sample and returns whether to run a full collection now. */
    boolean shouldCollect(Sample now) {
        last = now;
        trackLoad();
        trackLiveSize();
        if (isQuiet() && !shrankRecently()) {
            long target = targetBytes(QUIET_HEADROOM_BYTES);
            if (now.usedBytes > target || now.committedBytes > 2 * target || isJumpDueForCheck()) {
                return true;
            }
        }
        long target = targetBytes(BUSY_HEADROOM_BYTES);
        return now.nanos - backoffEndNanos >= 0
                && (now.usedBytes > target || (isBusy() && 2 * now.committedBytes < target));
    }

    /** Returns the percentage of the old generation to keep free after any full collection, including the JVM's own. */
    int freePercent() {
        long target = isQuiet() ? targetBytes(0) : targetBytes(BUSY_HEADROOM_BYTES);
        return (int) (100 - 100 * last.liveBytes / target);
    }

    /** Records that the collection requested by {@link #shouldCollect} paused the node for {@code pauseNanos}. */
    void collected(long pauseNanos) {
        backoffEndNanos = last.nanos + BACKOFF_FACTOR * pauseNanos;
        if (isQuiet()) {
            nextShrinkNanos = last.nanos + Math.max(SHRINK_INTERVAL_NANOS, BACKOFF_FACTOR * pauseNanos);
        }
        if (isJumpDueForCheck()) {
            jumpUnconfirmed = false;
        }
    }

    private void trackLoad() {
        if (isBusy()) {
            intermittent = isQuiet() ? shrankRecently() : intermittent;
            samplesUntilQuiet = intermittent ? SAMPLES_UNTIL_QUIET_IF_INTERMITTENT : SAMPLES_UNTIL_QUIET;
        } else if (!isQuiet()) {
            samplesUntilQuiet--;
        }
    }

    private void trackLiveSize() {
        if (last.liveBytes > withHeadroom(baselineBytes, QUIET_HEADROOM_BYTES)) {
            baselineBytes = last.liveBytes;
            jumpUnconfirmed = true;
            jumpNanos = last.nanos;
        }
        baselineBytes = Math.min(baselineBytes, last.liveBytes);
    }

    private boolean isJumpDueForCheck() {
        return jumpUnconfirmed && isQuiet() && last.nanos - jumpNanos >= SHRINK_INTERVAL_NANOS;
    }

    private boolean isQuiet() {
        return samplesUntilQuiet == 0;
    }

    private boolean isBusy() {
        return last.allocatedBytes >= BUSY_ALLOCATION_BYTES;
    }

    private boolean shrankRecently() {
        return last.nanos - nextShrinkNanos < 0;
    }

    private long targetBytes(long headroomBytesMin) {
        return Math.min(bytesMax, withHeadroom(last.liveBytes, headroomBytesMin));
    }

    /** Adds headroom in proportion to the live size, because a larger heap takes longer to collect. */
    private static long withHeadroom(long liveBytes, long headroomBytesMin) {
        return liveBytes + Math.max(headroomBytesMin, liveBytes / 2);
    }
}
