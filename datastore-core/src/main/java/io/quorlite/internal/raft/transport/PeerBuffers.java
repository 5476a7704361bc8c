package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.List;

/**
 * Direct memory for peer traffic, from a dedicated Netty allocator that allocates some memory at startup and never
 * frees it while the transport runs. The JVM has one limit for all direct memory, and other code that exhausts it must
 * not cut this member off from its peers. Demand beyond the preallocated memory competes for the common limit.
 * Thread-safe.
 */
final class PeerBuffers implements AutoCloseable {
    /** The direct memory preallocated for peer traffic, ample for heartbeats, votes and entries of typical size. */
    private static final long RESERVED_BYTES = 16L << 20;

    /**
     * Limits the memory preallocated for peer traffic to 1/{@code SHARE_DIVISOR} of the process's direct memory limit.
     */
    private static final int SHARE_DIVISOR = 8;

    private static final int PAGE_BYTES = 8 << 10;
    private static final int CHUNK_ORDER = 9;
    static final int CHUNK_BYTES = PAGE_BYTES << CHUNK_ORDER;
    private static final int ANCHOR_BYTES = 4 * PAGE_BYTES;
    private static final int ARENAS = 1;

    /**
     * The Netty allocator shared by all transports of this process. An allocator per transport would leak memory,
     * because Netty never frees its last one or two chunks.
     */
    private static final PooledByteBufAllocator SHARED = newAllocator();

    private final PooledByteBufAllocator allocator;

    /**
     * One small buffer in each preallocated memory chunk of the Netty allocator, which keeps Netty from freeing that
     * chunk.
     */
    private final List<ByteBuf> anchors = new ArrayList<>();

    static PeerBuffers reserve() {
        return new PeerBuffers(SHARED, Math.min(RESERVED_BYTES, PlatformDependent.maxDirectMemory() / SHARE_DIVISOR));
    }

    /** Preallocates {@code bytes} of direct memory in a new allocator instead of the process-wide one. */
    PeerBuffers(long bytes) {
        this(newAllocator(), bytes);
    }

    /**
     * Preallocates direct memory in {@code allocator}.
     *
     * @param bytes the amount, rounded down to whole Netty chunks but at least one
     */
    private PeerBuffers(PooledByteBufAllocator allocator, long bytes) {
        this.allocator = allocator;
        List<ByteBuf> others = new ArrayList<>();
        try {
            for (long chunks = Math.max(1, bytes / CHUNK_BYTES); chunks > 0; chunks--) {
                long before = usedBytes();
                ByteBuf buffer = allocator.directBuffer(ANCHOR_BYTES);
                while (usedBytes() == before) { // allocate until the existing chunks are full and a new one is created
                    others.add(buffer);
                    buffer = allocator.directBuffer(ANCHOR_BYTES);
                }
                anchors.add(buffer);
            }
        } finally {
            others.forEach(ByteBuf::release);
        }
    }

    private static PooledByteBufAllocator newAllocator() {
        return new Allocator();
    }

    /**
     * An allocator whose heap buffers, which TLS needs, come from chunks of Netty's configured size. Unlike direct
     * memory, a heap chunk is resident as a whole, so a process with little memory configures small chunks.
     */
    private static final class Allocator extends PooledByteBufAllocator {
        private final PooledByteBufAllocator heap = new PooledByteBufAllocator(
                false,
                ARENAS,
                0,
                defaultPageSize(),
                defaultMaxOrder(),
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                false);

        Allocator() {
            super(true, 0, ARENAS, PAGE_BYTES, CHUNK_ORDER, defaultSmallCacheSize(), defaultNormalCacheSize(), false);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return heap.heapBuffer(initialCapacity, maxCapacity);
        }
    }

    ByteBufAllocator allocator() {
        return allocator;
    }

    /** Returns the direct memory that the allocator holds, whether in use or not. */
    long usedBytes() {
        return allocator.metric().usedDirectMemory();
    }

    /**
     * Releases the preallocated direct memory. Chunks that are still in use are freed when their buffers are released.
     */
    @Override
    public synchronized void close() {
        anchors.forEach(ByteBuf::release);
        anchors.clear();
    }
}
