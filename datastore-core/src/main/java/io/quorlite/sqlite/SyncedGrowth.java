package io.quorlite.sqlite;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Syncs a large file incrementally while SQLite writes it. A single sync at the end would occupy the disk for long, and
 * delay the Raft log's syncs. Not thread-safe.
 */
final class SyncedGrowth implements AutoCloseable {
    private static final long PIECE_BYTES = 2 << 20;

    private final FileChannel file;
    private long synced;

    private SyncedGrowth(FileChannel file) {
        this.file = file;
    }

    /** Opens {@code file} for syncing, creating it if it is missing. */
    static SyncedGrowth of(Path file) throws IOException {
        return new SyncedGrowth(FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }

    /** Syncs the file if it has grown by a full chunk since the last sync. Should be called frequently. */
    void look() throws IOException {
        long size = file.size();
        if (size - synced >= PIECE_BYTES) {
            file.force(false);
            synced = size;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
