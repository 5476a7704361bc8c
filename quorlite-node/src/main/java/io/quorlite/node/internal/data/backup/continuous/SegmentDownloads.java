package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Downloads and verifies a chain's segments ahead of their replay. A segment is unpacked completely before it is used,
 * because its checksum is at its end. Not thread-safe.
 */
final class SegmentDownloads implements AutoCloseable {
    /**
     * The number of segments that are downloaded at a time. Most are small, so the time of a request matters more than
     * the bandwidth.
     */
    private static final int AHEAD = 6;

    private static final long CLOSE_SECONDS = 2;

    /** Opens the verified content of an object. */
    interface Source {
        InputStream open(ChainLink link) throws IOException;
    }

    private final Source source;
    private final Iterator<ChainLink> remaining;
    private final Path directory;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(AHEAD, DaemonThreads.named("segment-download"));
    private final ArrayDeque<Future<Path>> started = new ArrayDeque<>();

    SegmentDownloads(Source source, List<ChainLink> segments, Path directory) {
        this.source = source;
        this.remaining = segments.iterator();
        this.directory = directory;
    }

    /** Returns the content of the next segment. Closing the stream deletes the segment's local file. */
    InputStream next() throws IOException {
        while (started.size() < AHEAD && remaining.hasNext()) {
            ChainLink segment = remaining.next();
            started.add(threads.submit(() -> download(segment)));
        }
        try {
            return Files.newInputStream(started.remove().get(), StandardOpenOption.DELETE_ON_CLOSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("the download of a segment failed", e.getCause());
        }
    }

    private Path download(ChainLink segment) throws IOException {
        Path file = Files.createTempFile(directory, "segment-", "");
        try (InputStream in = source.open(segment);
                var out = Files.newOutputStream(file)) {
            var unused = in.transferTo(out);
        }
        return file;
    }

    /** Aborts the downloads. Their files stay in the directory. */
    @Override
    public void close() {
        threads.shutdownNow();
        try {
            var unused = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
