package io.quorlite.internal.raft.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Adapts the size of a download's chunks, and the number of chunks in flight, to the link. Does no I/O. Not
 * thread-safe.
 */
final class ChunkWindow {
    /**
     * The limit on chunks in flight. It lets the sender's disk, the link and the receiver's disk work at the same time.
     */
    static final int CHUNKS_MAX = 4;

    /** The size of the chunks on a very slow link. */
    static final int BYTES_MIN = 16 << 10;

    /** The time that one chunk should take, which is also the progress that a broken connection loses. */
    private static final long CHUNK_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * If a chunk of the maximum size takes longer than this, chunks are requested one at a time. All chunks in flight
     * therefore arrive well within a request's timeout.
     */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int GROWTH_MAX = 4;

    private int bytes = GROWTH_MAX * BYTES_MIN;
    private int chunks = 1;

    /** Returns the size of the next chunk to request. */
    int bytes() {
        return bytes;
    }

    /** Returns how many chunks may be in flight. */
    int chunks() {
        return chunks;
    }

    /**
     * Adapts the chunk size and the number of chunks in flight after a chunk of {@code length} bytes has arrived.
     * {@code nanos} is the time, including retries, since the chunk was requested or the previous chunk arrived.
     */
    void arrived(int length, long nanos) {
        if (nanos > FAST_NANOS) {
            chunks = 1;
        } else if (length == SnapshotMessages.CHUNK_BYTES_MAX) {
            chunks = Math.min(CHUNKS_MAX, chunks + 1);
        }
        long fitting = bytes * CHUNK_NANOS / Math.max(nanos, CHUNK_NANOS / GROWTH_MAX);
        bytes = (int) Math.max(BYTES_MIN, Math.min(SnapshotMessages.CHUNK_BYTES_MAX, fitting));
    }
}
