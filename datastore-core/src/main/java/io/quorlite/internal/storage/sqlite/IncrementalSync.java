package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Syncs a large file incrementally while SQLite writes it. A single sync at the end would occupy the disk for long, and
 * delay the Raft log's syncs. Not thread-safe.
 */
final class IncrementalSync implements AutoCloseable {
    private static final long CHUNK_BYTES = 2 << 20;

    private final FileChannel file;
    private long synced;

    private IncrementalSync(FileChannel file) {
        this.file = file;
    }

    /** Opens {@code file} for syncing, creating it if it is missing. */
    static IncrementalSync of(Path file) throws IOException {
        return new IncrementalSync(FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }

    /**
     * Syncs the file if it has grown by at least {@code CHUNK_BYTES} since the last sync. Should be called frequently.
     */
    void syncIfDue() throws IOException {
        long size = file.size();
        if (size - synced >= CHUNK_BYTES) {
            file.force(false);
            synced = size;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
