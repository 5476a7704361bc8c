package io.quorlite.internal.kvstore.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;

/**
 * The chunks of a {@link KeyIndex} in key order. The number of chunks is fixed. The writer thread may replace a chunk
 * while other threads read.
 *
 * <p>Ten million keys need over 100,000 chunks, and every split of a chunk copies the directory. A copy therefore moves
 * memory in bulk and never visits the chunks.
 */
final class ChunkDirectory {
    private static final VarHandle ELEMENT = MethodHandles.arrayElementVarHandle(KeyChunk[].class);

    private final KeyChunk[] chunks;

    private ChunkDirectory(KeyChunk[] chunks) {
        this.chunks = chunks.length == 0 ? new KeyChunk[] {KeyChunk.empty()} : chunks;
    }

    /** Returns a directory of {@code chunks}, or of one empty chunk if there are none. */
    static ChunkDirectory of(List<KeyChunk> chunks) {
        return new ChunkDirectory(chunks.toArray(new KeyChunk[0]));
    }

    int length() {
        return chunks.length;
    }

    KeyChunk get(int number) {
        return (KeyChunk) ELEMENT.getVolatile(chunks, number);
    }

    void set(int number, KeyChunk chunk) {
        ELEMENT.setVolatile(chunks, number, chunk);
    }

    /**
     * Returns a copy in which {@code replacement} replaces the chunks {@code from} (inclusive) to {@code to}
     * (exclusive). Writer thread only.
     */
    ChunkDirectory replacing(int from, int to, List<KeyChunk> replacement) {
        KeyChunk[] copy = new KeyChunk[from + replacement.size() + chunks.length - to];
        System.arraycopy(chunks, 0, copy, 0, from);
        for (int i = 0; i < replacement.size(); i++) {
            copy[from + i] = replacement.get(i);
        }
        System.arraycopy(chunks, to, copy, from + replacement.size(), chunks.length - to);
        return new ChunkDirectory(copy);
    }
}
