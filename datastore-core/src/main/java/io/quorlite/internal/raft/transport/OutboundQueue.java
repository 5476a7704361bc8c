package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The frames waiting to be written to a connection, limited in bytes. Any thread may add frames; the event loop writes
 * them and flushes once. Urgent frames are written at once. Bulk frames are written in order as the {@link SendWindow}
 * allows, in fragments if necessary.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class OutboundQueue {
    /**
     * The extra bytes that short frames may use beyond the queue's limit, so that small responses can be sent even if
     * large frames fill the queue.
     */
    private static final long SHORT_FRAMES_BYTES = 1 << 20;

    private final Channel channel;
    private final long bytesMax;
    private final PendingCalls calls;
    private final SendWindow window;
    private final Queue<Entry> bulk = new ArrayDeque<>(); // event loop only
    private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private long flushedBytes; // event loop only
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    OutboundQueue(Channel channel, long bytesMax, PendingCalls calls, SendWindow window) {
        this.channel = channel;
        this.bytesMax = bytesMax;
        this.calls = calls;
        this.window = window;
    }

    /** Reserves queue capacity for a frame before it is serialised. Returns false if the queue is full. */
    boolean reserve(int frameBytes) {
        return reserve(frameBytes, bytesMax);
    }

    /**
     * Reserves queue capacity for a short frame. Short frames may use an extra allowance beyond the queue's normal
     * limit, so that long frames cannot block them. Returns false if that allowance is used up too.
     */
    boolean reserveShort(int frameBytes) {
        return reserve(frameBytes, bytesMax + SHORT_FRAMES_BYTES);
    }

    private boolean reserve(int frameBytes, long limit) {
        if (bytes.addAndGet(frameBytes) <= limit) {
            return true;
        }
        bytes.addAndGet(-frameBytes);
        return false;
    }

    /** Releases capacity that {@link #reserve} took. */
    void release(int frameBytes) {
        bytes.addAndGet(-frameBytes);
    }

    /** Adds a frame whose capacity has been reserved, and takes ownership of the buffer. */
    void add(ByteBuf frame, boolean urgent, @Nullable PendingCall call) {
        queue.add(new Entry(frame, urgent, call));
        if (drainScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::drain);
            } catch (RejectedExecutionException e) {
                discard(); // the loop has shut down and will never drain the queue
            }
        }
    }

    /** Returns the total size of the frames completely written to the socket. Event loop only. */
    long flushedBytes() {
        return flushedBytes;
    }

    /**
     * Writes as many queued frames as the send window allows, or drops them if the channel is closed. Event loop only.
     */
    void drain() {
        drainScheduled.set(false); // reset before polling, so that a later add() schedules a new drain
        if (!channel.isActive()) {
            for (Entry entry = bulk.poll(); entry != null; entry = bulk.poll()) {
                drop(entry, calls::neverWritten);
            }
            discard();
            return;
        }
        window.received(calls.forgetSucceeded());
        writeBulk();
        for (Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            if (entry.urgent) {
                writeRest(entry);
            } else {
                bulk.add(entry);
                writeBulk();
            }
        }
        channel.flush();
    }

    /** Returns whether non-urgent (bulk) frames are queued until the send window has space. Event loop only. */
    boolean isBacklogged() {
        return !bulk.isEmpty();
    }

    /** Drops the waiting requests that their callers no longer want sent. Event loop only. */
    void dropObsolete() {
        long now = System.nanoTime();
        List<Entry> obsolete = new ArrayList<>();
        bulk.removeIf(entry -> entry.isObsolete(now) && obsolete.add(entry));
        obsolete.forEach(entry -> drop(entry, calls::dropped));
    }

    private void writeBulk() {
        if (bulk.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        for (Entry entry = bulk.peek(); entry != null; entry = bulk.peek()) {
            if (entry.isObsolete(now)) {
                drop(bulk.remove(), calls::dropped);
                continue;
            }
            int count = window.allowance(entry.frame.readableBytes(), now);
            if (count > 0) {
                writePart(entry, count, window.sent(count));
            }
            long marker = window.nextMarker(now);
            if (marker != 0) {
                channel.write(Frame.allocate(channel.alloc(), PeerKinds.CONTROL, 0, marker, 0));
            }
            if (count == 0) {
                return;
            }
        }
    }

    /**
     * Writes the next {@code count} bytes of the oldest queued non-urgent (bulk) frame. {@code position} is the total
     * number of bulk bytes sent on the connection, including these.
     */
    private void writePart(Entry entry, int count, long position) {
        if (count < entry.size) {
            channel.write(Frame.fragmentHeader(channel.alloc(), count));
        }
        if (count < entry.frame.readableBytes()) {
            channel.write(entry.frame.readRetainedSlice(count));
            return;
        }
        if (entry.call != null) {
            entry.call.position = position;
        }
        writeRest(bulk.remove());
    }

    private void writeRest(Entry entry) {
        if (entry.call != null) {
            calls.written(entry.call);
        }
        channel.write(entry.frame).addListener(entry);
    }

    private void discard() {
        for (Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            drop(entry, calls::neverWritten);
        }
    }

    private void drop(Entry entry, Consumer<PendingCall> fail) {
        entry.frame.release();
        release(entry.size);
        if (entry.call != null) {
            fail.accept(entry.call);
        }
    }

    private final class Entry implements ChannelFutureListener {
        final ByteBuf frame;
        final int size;
        final boolean urgent;
        final @Nullable PendingCall call;

        Entry(ByteBuf frame, boolean urgent, @Nullable PendingCall call) {
            this.frame = frame;
            this.size = frame.readableBytes();
            this.urgent = urgent;
            this.call = call;
        }

        /**
         * Returns whether the frame is a request that its caller no longer wants sent. Returns false for a partly
         * written frame, which must be finished.
         */
        boolean isObsolete(long nowNanos) {
            return call != null
                    && frame.readableBytes() == size
                    && call.listener.isObsolete(nowNanos - call.queuedNanos > call.timeoutNanos);
        }

        @Override
        public void operationComplete(ChannelFuture future) {
            release(size);
            flushedBytes += size;
        }
    }
}
