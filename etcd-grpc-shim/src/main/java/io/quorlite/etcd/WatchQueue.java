package io.quorlite.etcd;

import io.quorlite.server.EncodedReply;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The FIFO queue between the watch hub and a client's stream, with flow control. It is drained only on the connection's
 * event loop, by one drain at a time.
 *
 * <p>Thread-safe. The monitor guards the fields and is never held while a frame is sent or released, because that may
 * wake other queues.
 */
final class WatchQueue {
    private final Executor loop;
    private final BooleanSupplier clientReady;
    private final Consumer<EncodedReply> client;
    private final Runnable onCapacity;
    private final long bytesMax;
    private final WatchMemory memory;

    private final ArrayDeque<EncodedReply> frames = new ArrayDeque<>();
    private long bytes;
    /** Whether a drain is scheduled or running. The thread that sets the flag schedules the drain. */
    private boolean draining;
    /** Whether {@link #hasCapacity} returned false, so that the {@code onRoom} callback is due. */
    private boolean capacityAwaited;

    private boolean closed;
    /** The number of stall checks since the client last accepted a frame. */
    private int stalledChecks;

    /**
     * Creates the queue.
     *
     * @param clientReady whether the transport accepts more; call {@link #resume} when it becomes ready again
     * @param onCapacity called on the event loop when there is capacity after {@link #hasCapacity} returned false
     * @param bytesMax the size at which this queue is full
     * @param memory the memory shared by all queues; this queue is also full while that memory is exhausted
     */
    WatchQueue(
            Executor loop,
            BooleanSupplier clientReady,
            Consumer<EncodedReply> client,
            Runnable onCapacity,
            long bytesMax,
            WatchMemory memory) {
        this.loop = loop;
        this.clientReady = clientReady;
        this.client = client;
        this.onCapacity = onCapacity;
        this.bytesMax = bytesMax;
        this.memory = memory;
    }

    synchronized boolean hasCapacity() {
        boolean room = bytes < bytesMax && !closed && !memory.isFull();
        capacityAwaited |= !room;
        return room;
    }

    void offer(Collection<EncodedReply> more) {
        if (add(more)) {
            resume();
        } else {
            more.forEach(EncodedReply::written);
        }
    }

    private synchronized boolean add(Collection<EncodedReply> more) {
        if (closed) {
            return false;
        }
        for (EncodedReply frame : more) {
            frames.add(frame);
            bytes += frame.sizeBytes();
        }
        return true;
    }

    /** Schedules a drain if there is work and none is running. */
    void resume() {
        synchronized (this) {
            if (draining || closed || (frames.isEmpty() && !capacityAwaited)) {
                return;
            }
            draining = true;
        }
        loop.execute(this::drain);
    }

    void close() {
        List<EncodedReply> dropped;
        synchronized (this) {
            closed = true;
            dropped = List.copyOf(frames);
            frames.clear();
            bytes = 0;
        }
        dropped.forEach(EncodedReply::written);
    }

    /**
     * Runs one stall check. Returns the number of consecutive checks in which frames were queued and the client
     * accepted none.
     */
    synchronized int checkStall() {
        stalledChecks = frames.isEmpty() ? 0 : stalledChecks + 1;
        return stalledChecks;
    }

    synchronized long bytes() {
        return bytes;
    }

    private void drain() {
        while (true) {
            EncodedReply next;
            synchronized (this) {
                next = clientReady.getAsBoolean() ? frames.poll() : null;
                if (next == null) {
                    // Clear the flag under the lock, so that any later offer schedules a new drain.
                    draining = false;
                    break;
                }
                bytes -= next.sizeBytes();
                stalledChecks = 0;
            }
            client.accept(next);
            next.written(); // also if the call had ended and the frame was dropped
        }
        if (takeCapacityAwaited()) {
            onCapacity.run();
        }
    }

    /**
     * Returns whether to call {@code onRoom} now. Waits until the queue is half empty, so that the hub is not notified
     * for every frame.
     */
    private synchronized boolean takeCapacityAwaited() {
        boolean call = capacityAwaited && !closed && bytes <= bytesMax / 2 && !memory.isFull();
        if (call) {
            capacityAwaited = false;
        }
        return call;
    }
}
