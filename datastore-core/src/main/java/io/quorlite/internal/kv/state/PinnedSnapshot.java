package io.quorlite.internal.kv.state;

import io.quorlite.internal.storage.sqlite.PinnedFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A snapshot that reads the key-value database from its live file, which is pinned (kept unchanged), instead of from a
 * copy. It has the same bytes that {@link StoreSnapshots#copyTo} would write. Thread-safe.
 *
 * @param keys the snapshot's first part
 * @param rest the file with the SQL databases that follow; missing if there are none
 * @param length the size of both parts, in bytes
 */
public record PinnedSnapshot(PinnedFile keys, Path rest, long length, long appliedIndex) implements Closeable {
    /**
     * Fills the remaining part of the heap buffer {@code target} with the snapshot's bytes from {@code offset} onward.
     */
    public void read(ByteBuffer target, long offset) throws IOException {
        int limit = target.limit();
        int ofKeys = (int) Math.min(target.remaining(), Math.max(0, keys.length() - offset));
        keys.read(target.limit(target.position() + ofKeys), offset);
        if (target.limit(limit).hasRemaining()) {
            try (RandomAccessFile file = new RandomAccessFile(rest.toFile(), "r")) {
                file.seek(offset + ofKeys - keys.length());
                file.readFully(target.array(), target.arrayOffset() + target.position(), target.remaining());
            }
            target.position(limit);
        }
    }

    @Override
    public void close() throws IOException {
        keys.close();
        Files.deleteIfExists(rest);
    }
}
