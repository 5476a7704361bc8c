package io.quorlite.internal.backup.online;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks backups that are being downloaded, possibly slowly. The files are unlinked, so closing a channel frees its
 * space. Thread-safe.
 */
public final class BackupDownloads {
    /** The limit on concurrent downloads, each of which occupies disk space until it finishes. */
    private static final int CONCURRENT_DOWNLOADS_MAX = 2;

    /**
     * The download rate that determines a download's initial deadline, which is {@link #GRACE_SECONDS} plus the time
     * needed to send the file at this rate. A slower download gets extensions while it makes progress.
     */
    static final long BYTES_PER_SECOND_MIN = 256 << 10;

    static final long GRACE_SECONDS = 600;

    /** The progress that a slow download must make within every {@link #GRACE_SECONDS}. */
    static final long PROGRESS_BYTES_MIN = 1 << 20;

    private static final Logger log = Loggers.getLogger(BackupDownloads.class);

    private final Path staging;
    private final LongSupplier nanoClock;
    // guarded by this; the code that streams a file to its client closes the channel
    private final List<Download> downloads = new ArrayList<>();
    private int beingCreated; // guarded by this

    private static final class Download {
        final FileChannel file;
        long endNanos;
        long extendedAt; // the channel's position when the deadline was last extended

        Download(FileChannel file, long endNanos) {
            this.file = file;
            this.endNanos = endNanos;
        }

        /**
         * Returns true if the download's deadline has passed and fewer than {@code PROGRESS_BYTES_MIN} bytes were read
         * since the deadline was last extended. If the deadline has passed but enough bytes were read, extends the
         * deadline.
         */
        boolean isStalled(long nowNanos) throws IOException {
            if (nowNanos - endNanos <= 0) {
                return false;
            }
            long position = file.position();
            if (position - extendedAt < PROGRESS_BYTES_MIN) {
                return true;
            }
            extendedAt = position;
            endNanos = nowNanos + TimeUnit.SECONDS.toNanos(GRACE_SECONDS);
            return false;
        }
    }

    /** @param staging a directory on the member's disk, which is cleaned at startup */
    public BackupDownloads(Path staging, LongSupplier nanoClock) {
        this.staging = staging;
        this.nanoClock = nanoClock;
    }

    /** Writes a backup to a new file. */
    @FunctionalInterface
    public interface Content {
        void write(Path file) throws IOException;
    }

    public FileChannel open(Content content) throws IOException {
        begin();
        Path file = staging.resolve("backup-" + UUID.randomUUID());
        Download download = null;
        try {
            content.write(file);
            long seconds = GRACE_SECONDS + Files.size(file) / BYTES_PER_SECOND_MIN;
            download = new Download(
                    FileChannel.open(file, StandardOpenOption.READ),
                    nanoClock.getAsLong() + TimeUnit.SECONDS.toNanos(seconds));
            return download.file;
        } finally {
            end(download);
            Files.deleteIfExists(file);
        }
    }

    /** Closes the files of downloads that have stalled. Call it periodically, on one thread. */
    public void closeOverdue() {
        for (Download download : open()) {
            try {
                if (download.isStalled(nanoClock.getAsLong())) {
                    log.warn(
                            "aborting a backup download that is slower than {} bytes in {} s",
                            PROGRESS_BYTES_MIN,
                            GRACE_SECONDS);
                    download.file.close();
                }
            } catch (IOException e) {
                log.debug("a backup download has just ended", e);
            }
        }
    }

    private synchronized List<Download> open() {
        forgetClosed();
        return List.copyOf(downloads);
    }

    private synchronized void begin() {
        forgetClosed();
        if (downloads.size() + beingCreated >= CONCURRENT_DOWNLOADS_MAX) {
            throw new DatastoreException(
                    Kind.OVERLOADED,
                    "the limit of " + CONCURRENT_DOWNLOADS_MAX
                            + " concurrent downloads is reached; retry after one has finished");
        }
        beingCreated++;
    }

    private synchronized void end(@Nullable Download download) {
        beingCreated--;
        if (download != null) {
            downloads.add(download);
        }
    }

    private void forgetClosed() {
        downloads.removeIf(download -> !download.file.isOpen());
    }
}
