package io.quorlite.etcd;

import io.quorlite.server.EncodedReply;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of the events that are queued on all watch streams. An event in several queues is shared and
 * counts once. While the limit is reached, all queues report that they are full, and watches catch up from the history
 * later. Thread-safe.
 */
final class WatchMemory {
    private static final int KINDS = 2; // events with and without prev_kv are encoded separately

    private final long bytesMax;
    private final Runnable onAvailable;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean callbackDue;

    // The most recent allocation of each kind, which the next message often shares. Guarded by this.
    private final @Nullable WatchEvent[] lastEvent = new @Nullable WatchEvent[KINDS];
    private final @Nullable Allocation[] lastAllocation = new @Nullable Allocation[KINDS];

    /**
     * Creates the account.
     *
     * @param onAvailable called when memory is available again after {@link #isFull} returned true
     */
    WatchMemory(long bytesMax, Runnable onAvailable) {
        this.bytesMax = bytesMax;
        this.onAvailable = onAvailable;
    }

    /** The reference-counted size of a message's events. It counts while at least one queue holds them. */
    private final class Allocation implements EncodedReply.Lender {
        private final long size;
        private final AtomicInteger queues = new AtomicInteger();

        Allocation(long size) {
            this.size = size;
        }

        void enter() {
            if (queues.getAndIncrement() == 0) {
                bytes.addAndGet(size);
            }
        }

        @Override
        public void release(List<byte[]> parts) {
            if (queues.decrementAndGet() == 0) {
                bytes.addAndGet(-size);
                if (callbackDue && !isLow()) {
                    callbackDue = false;
                    onAvailable.run();
                }
            }
        }
    }

    /** Counts {@code frames}, the encoding of {@code message}, until the last frame has been written. */
    synchronized void hold(WatchMessage.Events message, List<EncodedReply> frames) {
        long size = 0;
        for (EncodedReply frame : frames) {
            size += frame.sizeBytes();
        }
        List<WatchEvent> events = message.events();
        int kind = message.prevKv() ? 1 : 0;
        WatchEvent event = events.get(events.size() - 1);
        Allocation held = lastAllocation[kind];
        if (held == null || event != lastEvent[kind] || size > held.size) {
            held = new Allocation(size);
            lastAllocation[kind] = held;
            lastEvent[kind] = event;
        }
        held.enter();
        frames.get(frames.size() - 1).lentBy(held);
    }

    boolean isFull() {
        if (bytes.get() < bytesMax) {
            return false;
        }
        callbackDue = true;
        return bytes.get() >= bytesMax; // recheck: an earlier release did not see the flag
    }

    /**
     * Returns whether more than three quarters of the limit is in use, so that stalled clients should release their
     * share.
     */
    boolean isLow() {
        return bytes.get() > bytesMax / 4 * 3;
    }

    long bytes() {
        return bytes.get();
    }
}
