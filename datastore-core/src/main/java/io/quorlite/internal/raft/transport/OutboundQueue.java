package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The frames waiting to be written to a connection, limited in bytes. Any thread may add frames; the event loop writes
 * all queued frames and flushes once.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel operation closes the channel
final class OutboundQueue {
    /**
     * The bytes by which the queue may exceed its limit for short frames only, so that small responses can be sent even
     * if large frames fill the queue.
     */
    private static final long SHORT_FRAMES_BYTES = 1 << 20;

    private final Channel channel;
    private final long bytesMax;
    private final Consumer<PendingCall> written;
    private final Consumer<PendingCall> neverWritten;
    private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private long flushedBytes; // event loop only
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    /**
     * Creates the send queue of one connection.
     *
     * @param written called on the event loop just before a request's frame is written to the socket
     * @param neverWritten called for a request whose frame is dropped because the connection is closed
     */
    OutboundQueue(Channel channel, long bytesMax, Consumer<PendingCall> written, Consumer<PendingCall> neverWritten) {
        this.channel = channel;
        this.bytesMax = bytesMax;
        this.written = written;
        this.neverWritten = neverWritten;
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
    void add(ByteBuf frame, @Nullable PendingCall call) {
        queue.add(new Entry(frame, frame.readableBytes(), call));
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

    /** Writes the queued frames, or drops them if the channel is closed. Event loop only. */
    private void drain() {
        drainScheduled.set(false); // before reading the queue, so that any later add schedules another drain
        boolean wrote = false;
        for (Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            if (!channel.isActive()) {
                abandon(entry);
                continue;
            }
            if (entry.call != null) {
                written.accept(entry.call);
            }
            channel.write(entry.frame).addListener(entry);
            wrote = true;
        }
        if (wrote) {
            channel.flush();
        }
    }

    private void discard() {
        for (Entry entry = queue.poll(); entry != null; entry = queue.poll()) {
            abandon(entry);
        }
    }

    private void abandon(Entry entry) {
        entry.frame.release();
        release(entry.size);
        if (entry.call != null) {
            neverWritten.accept(entry.call);
        }
    }

    private final class Entry implements ChannelFutureListener {
        final ByteBuf frame;
        final int size;
        final @Nullable PendingCall call;

        Entry(ByteBuf frame, int size, @Nullable PendingCall call) {
            this.frame = frame;
            this.size = size;
            this.call = call;
        }

        @Override
        public void operationComplete(ChannelFuture future) {
            release(size);
            flushedBytes += size;
        }
    }
}
