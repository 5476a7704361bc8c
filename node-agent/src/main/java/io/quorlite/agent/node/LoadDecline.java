package io.quorlite.agent.node;

import java.util.Arrays;

/**
 * Detects that a node's load has ended, from the heap that the node allocates each second. The test is relative to the
 * earlier load, because a control plane is never idle, and because a small device reaches only low rates. Does no I/O;
 * not thread-safe.
 */
final class LoadDecline {
    private static final int WINDOW_SAMPLES = 30;

    /**
     * The minimum number of bytes allocated within one 30-second window that counts as load. A few writes per second
     * allocate a third of this amount.
     */
    private static final long LOAD_BYTES_MIN = 48L << 20;

    /**
     * Load has ended if the current window's allocation is below the peak window's allocation divided by this number.
     */
    private static final int DECLINE_DIVISOR = 3;

    private final long[] window = new long[WINDOW_SAMPLES];
    private int next;
    private long windowBytes;
    private long peakBytes;

    /** Records the bytes that were allocated since the previous sample, a second ago. */
    void add(long allocatedBytes) {
        windowBytes += allocatedBytes - window[next];
        window[next] = allocatedBytes;
        next = (next + 1) % WINDOW_SAMPLES;
        peakBytes = Math.max(peakBytes, windowBytes);
    }

    /** Returns whether there was load since the last {@link #reset}, and the load has ended. */
    boolean hasEnded() {
        return peakBytes >= LOAD_BYTES_MIN && windowBytes < peakBytes / DECLINE_DIVISOR;
    }

    /** Forgets the load that has ended. */
    void reset() {
        Arrays.fill(window, 0);
        windowBytes = 0;
        peakBytes = 0;
    }
}
