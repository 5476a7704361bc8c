package io.quorlite.server.internal.flow;

import io.quorlite.internal.support.ProcessCaches;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A pool of large byte arrays into which long responses are encoded. Reusing them saves the cost of zeroing new arrays,
 * and of the garbage collector copying them, for each response. The pool is bounded and uses soft references, so unused
 * memory can be reclaimed. Arrays in use count against the limit of {@link ResponseMemoryLimiter}. Thread-safe.
 */
public final class ResponseChunkPool implements EncodedReply.Lender, ProcessCaches.Cache {
    public static final int CHUNK_BYTES = 256 << 10;

    /**
     * The maximum number of free arrays that the pool keeps: enough for one large range response. If the pool is empty,
     * a new array is allocated.
     */
    private static final int POOL_SIZE_MAX = (16 << 20) / CHUNK_BYTES;

    private final ResponseMemoryLimiter responseMemory;
    private final ArrayDeque<SoftReference<byte[]>> free = new ArrayDeque<>();

    public ResponseChunkPool(ResponseMemoryLimiter responseMemory) {
        this.responseMemory = responseMemory;
        ProcessCaches.register(this);
    }

    @Override
    public void dropContent() {
        synchronized (free) {
            free.clear();
        }
    }

    /**
     * Takes an array of {@link #CHUNK_BYTES} with undefined contents from the pool, or allocates one.
     *
     * @throws io.quorlite.datastore.DatastoreException if the memory limit for responses is reached
     */
    public byte[] take() {
        responseMemory.reserve(CHUNK_BYTES);
        synchronized (free) {
            SoftReference<byte[]> last;
            while ((last = free.pollLast()) != null) {
                byte[] chunk = last.get();
                if (chunk != null) {
                    return chunk;
                }
            }
        }
        return new byte[CHUNK_BYTES];
    }

    /**
     * Returns the arrays in {@code parts} that came from this pool to the pool, and ignores the others. The caller must
     * not use them afterwards.
     */
    @Override
    public void release(List<byte[]> parts) {
        for (byte[] part : parts) {
            if (part.length == CHUNK_BYTES) {
                responseMemory.count(-CHUNK_BYTES);
                release(part);
            }
        }
    }

    private void release(byte[] chunk) {
        synchronized (free) {
            if (free.size() < POOL_SIZE_MAX) {
                free.addLast(new SoftReference<>(chunk));
            }
        }
    }
}
