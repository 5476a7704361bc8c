package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.support.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Syncs a file on another thread while it is being written. One sync at the end would leave the disk idle during the
 * download, and then occupy it for long, which delays the Raft log's syncs. Not thread-safe.
 */
final class BackgroundSync implements Closeable {
    /** The number of bytes written after which a background sync starts, unless the previous sync is still running. */
    static final long BYTES = 32L << 20;

    private final Sync sync;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private long unsyncedBytes;

    interface Sync {
        void run() throws IOException;
    }

    BackgroundSync(Sync sync) {
        this.sync = sync;
    }

    /**
     * Reports a write of {@code bytes} bytes. Does not block.
     *
     * @throws IOException if an earlier sync failed
     */
    void written(int bytes) throws IOException {
        unsyncedBytes += bytes;
        if (unsyncedBytes >= BYTES && running.isDone()) {
            await();
            unsyncedBytes = 0;
            running = CompletableFuture.runAsync(this::run, task -> DaemonThreads.start("raft-copy-sync", task));
        }
    }

    private void run() {
        try {
            sync.run();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void await() throws IOException {
        try {
            running.join();
        } catch (CompletionException e) {
            throw new IOException("cannot sync the downloaded snapshot: " + e.getCause(), e.getCause());
        }
    }

    /** Waits for the running sync and throws its error, which the kernel does not report to a later sync. */
    @Override
    public void close() throws IOException {
        await();
    }
}
