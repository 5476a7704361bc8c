package io.quorlite.server;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A pool of large arrays for the chunks of long responses, which saves the JVM from zeroing and the collector from
 * copying them for each response. The pool is bounded and uses soft references, so unused memory can be reclaimed.
 * Chunks in use are charged to {@link ResponseMemoryLimiter}. Thread-safe.
 */
public final class ResponseChunkPool implements EncodedReply.Lender {
    public static final int CHUNK_BYTES = 256 << 10;

    /** The pool's capacity: enough for one large range response. If the pool is empty, a chunk is allocated. */
    private static final int POOL_SIZE_MAX = (16 << 20) / CHUNK_BYTES;

    private final ResponseMemoryLimiter answers;
    private final ArrayDeque<SoftReference<byte[]>> free = new ArrayDeque<>();

    public ResponseChunkPool(ResponseMemoryLimiter answers) {
        this.answers = answers;
    }

    /**
     * Returns an array of {@link #CHUNK_BYTES} with undefined contents.
     *
     * @throws io.quorlite.datastore.DatastoreException if the response memory is exhausted
     */
    public byte[] take() {
        answers.reserve(CHUNK_BYTES);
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

    /** Releases those {@code parts} that came from this pool. The caller must not use them afterwards. */
    @Override
    public void release(List<byte[]> parts) {
        for (byte[] part : parts) {
            if (part.length == CHUNK_BYTES) {
                answers.count(-CHUNK_BYTES);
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
