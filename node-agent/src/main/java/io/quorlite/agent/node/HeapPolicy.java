package io.quorlite.agent.node;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a node runs a full garbage collection, and how much of the JVM's old generation stays free afterwards.
 *
 * <p>A busy node, one with a high allocation rate, keeps much free space, because the young generation grows with the
 * old one. A quiet node keeps little. Each change between the two costs a full collection, which pauses requests and
 * watches, so a node under intermittent load keeps the larger heap. Once the load has ended ({@link LoadDecline}), the
 * node also empties its caches and keeps no free space. {@link HeapSizer} samples the heap and runs the collections.
 * Does no I/O; not thread-safe.
 */
final class HeapPolicy {
    private static final long BUSY_HEADROOM_BYTES = 64L << 20;
    private static final long QUIET_HEADROOM_BYTES = 8L << 20;

    /**
     * A node counts as busy if it allocates this much heap between two samples, which are a second apart. That takes a
     * few thousand requests a second.
     */
    private static final long BUSY_ALLOCATION_BYTES = 32L << 20;

    /**
     * A busy node counts as quiet, so that its heap may shrink, after this many consecutive heap samples in which it
     * allocated less than {@link #BUSY_ALLOCATION_BYTES}.
     */
    private static final int SAMPLES_UNTIL_QUIET = 3;

    /**
     * The number of consecutive low-allocation samples after which a node under intermittent load counts as quiet, so
     * that its heap may shrink. Load counts as intermittent if the node became busy again within
     * {@link #SHRINK_INTERVAL_NANOS} after the heap last shrank.
     */
    private static final int SAMPLES_UNTIL_QUIET_IF_INTERMITTENT = 60;

    /**
     * After a requested full collection, the next one waits at least this many times as long as the collection paused
     * the node. This limits such pauses to 2 % of the time.
     */
    private static final int BACKOFF_FACTOR = 50;

    /** The minimum time between two full garbage collections that shrink the heap of a node with little load. */
    private static final long SHRINK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The live heap size up to which a full collection is assumed to pause the node only briefly, even if the last
     * collection was slow because the host was busy.
     */
    private static final long SHORT_COLLECTION_BYTES = 48L << 20;

    /**
     * The GC pause per live byte that is assumed until a requested full collection has been measured: about 10 ms per
     * MiB.
     */
    private static final double ASSUMED_NANOS_PER_BYTE = 10;

    /**
     * The usage of the JVM's old generation at one moment.
     *
     * @param liveBytes the bytes that survived the last full collection
     * @param allocatedBytes the bytes allocated in the young generation since the previous sample
     */
    record Sample(long nanos, long liveBytes, long usedBytes, long committedBytes, long allocatedBytes) {}

    private final long bytesMin;
    private final long bytesMax;
    private final long pauseNanosMax;
    private final LoadDecline load = new LoadDecline();
    private Sample last;
    private boolean dropCaches;
    private double pauseNanosPerByte = ASSUMED_NANOS_PER_BYTE;
    private int samplesUntilQuiet;
    private boolean intermittent;
    private long backoffEndNanos;
    private long nextShrinkNanos;

    /**
     * The smallest size of the live heap (the bytes that survive a full collection) since its last sudden growth. A
     * live size well above this baseline counts as another sudden growth.
     */
    private long baselineBytes;

    /**
     * Whether the live heap has grown suddenly, and no later full collection has checked that the growth is permanent.
     * The growth may be only a large range response in flight.
     */
    private boolean jumpUnconfirmed;

    private long jumpNanos;

    /**
     * Creates a policy.
     *
     * @param bytesMin the size below which the JVM does not shrink the old generation
     * @param bytesMax the maximum size of the old generation
     * @param pauseNanosMax the longest expected pause of a collection whose only purpose is to return memory
     * @param first the first sample of the old generation's usage
     */
    HeapPolicy(long bytesMin, long bytesMax, long pauseNanosMax, Sample first) {
        this.bytesMin = bytesMin;
        this.bytesMax = bytesMax;
        this.pauseNanosMax = pauseNanosMax;
        this.last = first;
        this.backoffEndNanos = first.nanos;
        this.nextShrinkNanos = first.nanos;
        this.baselineBytes = first.liveBytes;
    }

    /** Records a new sample of the old generation's usage, and returns whether to run a full garbage collection now. */
    boolean shouldCollect(Sample now) {
        last = now;
        trackLoad();
        trackLiveSize();
        boolean mayShrink = isQuiet() && !shrankRecently();
        dropCaches = mayShrink && load.hasEnded();
        if (dropCaches) {
            load.reset();
        }
        if (mayShrink && isPauseShort()) {
            long target = Math.max(bytesMin, targetBytes(QUIET_HEADROOM_BYTES));
            if (dropCaches || now.usedBytes > target || now.committedBytes > 2 * target || isJumpDueForCheck()) {
                return true;
            }
        }
        long target = Math.max(bytesMin, targetBytes(BUSY_HEADROOM_BYTES));
        return now.nanos - backoffEndNanos >= 0
                && (now.usedBytes > target || (isBusy() && 2 * now.committedBytes < target));
    }

    /**
     * Returns whether to empty the caches now, before any collection that {@link #shouldCollect} has just requested.
     */
    boolean shouldDropCaches() {
        return dropCaches;
    }

    /** Returns the percentage of the old generation to keep free after any full collection, including the JVM's own. */
    int freePercent() {
        if (dropCaches) {
            return 0; // keep no free pages: the earlier load has made them resident
        }
        long target = isQuiet() ? targetBytes(0) : targetBytes(BUSY_HEADROOM_BYTES);
        return (int) (100 - 100 * last.liveBytes / target);
    }

    /**
     * Records that the collection requested by {@link #shouldCollect} paused the node for {@code pauseNanos}, and left
     * {@code liveBytes}.
     */
    void collected(long pauseNanos, long liveBytes) {
        pauseNanosPerByte = (double) pauseNanos / liveBytes;
        backoffEndNanos = last.nanos + BACKOFF_FACTOR * pauseNanos;
        if (isQuiet()) {
            nextShrinkNanos = last.nanos + Math.max(SHRINK_INTERVAL_NANOS, BACKOFF_FACTOR * pauseNanos);
        }
        if (dropCaches || isJumpDueForCheck()) {
            jumpUnconfirmed = false;
        }
    }

    /** Returns whether a full collection would end well before the other members start an election. */
    private boolean isPauseShort() {
        return last.liveBytes <= SHORT_COLLECTION_BYTES || last.liveBytes * pauseNanosPerByte <= pauseNanosMax;
    }

    private void trackLoad() {
        load.add(last.allocatedBytes);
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

    /**
     * Returns the target size of the old generation: the live bytes plus free space of half their size, or of
     * {@code headroomBytesMin} if that is more. The free space is proportional because a larger heap takes longer to
     * collect.
     */
    private static long withHeadroom(long liveBytes, long headroomBytesMin) {
        return liveBytes + Math.max(headroomBytesMin, liveBytes / 2);
    }
}
