package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * An output stream that collects its data in buffers of limited size, so that a large response needs no large array.
 * Not thread-safe.
 */
final class BodyBuffers extends OutputStream {
    private static final int PART_BYTES = 64 << 10;

    private final ByteBufAllocator allocator;
    private final List<ByteBuf> parts = new ArrayList<>(1);
    private long bytes;

    BodyBuffers(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    @Override
    public void write(int octet) {
        bufferFor(1).writeByte(octet);
        bytes++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        bufferFor(length).writeBytes(source, offset, length);
        bytes += length;
    }

    private ByteBuf bufferFor(int more) {
        ByteBuf last = parts.isEmpty() ? null : parts.get(parts.size() - 1);
        if (last != null && last.readableBytes() + more <= PART_BYTES) {
            return last; // the buffer grows on demand
        }
        ByteBuf next = allocator.buffer(parts.isEmpty() ? more : Math.max(more, PART_BYTES));
        parts.add(next);
        return next;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the buffers that hold the written data. The caller becomes responsible for releasing them. */
    List<ByteBuf> parts() {
        return parts;
    }

    void release() {
        parts.forEach(ByteBuf::release);
        parts.clear();
    }
}
