package io.quorlite.internal.raft.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that {@link SnapshotSender} is creating or serving. Its mutable state is confined to the sender's thread.
 */
final class OfferedSnapshot implements SnapshotBytes {
    final long id;
    final Path file;

    /** Whether the sender verifies the snapshot, and reports the CRC of the whole file. */
    final boolean verified;

    final Set<Long> users = new HashSet<>();
    long usedNanos = System.nanoTime();

    /**
     * The snapshot's description that is sent to the members that download it, or null while the snapshot is being
     * created.
     */
    SnapshotMessages.@Nullable Opened opened;

    /** The open database from which the snapshot's bytes are read, or null if they are read from {@link #file}. */
    @Nullable LiveSnapshot live;

    /** The periodic task that checks how large the database's WAL has grown while {@link #live} blocks checkpoints. */
    @Nullable Future<?> walWatch;

    /** Whether {@link #live} is being copied to {@link #file}. */
    boolean copying;

    OfferedSnapshot(long id, Path file, boolean verified) {
        this.id = id;
        this.file = file;
        this.verified = verified;
    }

    @Override
    public void read(ByteBuffer target, long offset) throws IOException {
        if (live != null) {
            live.read(target, offset);
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            SnapshotBytes.of(channel).read(target, offset);
        }
    }

    /** Writes the bytes of {@code source} to {@link #file}. Any thread may call it. */
    void copyFrom(LiveSnapshot source) throws IOException {
        SnapshotStagingFile.requireFreeSpace(file, source.length());
        ByteBuffer chunk = ByteBuffer.allocate(SnapshotMessages.CHUNK_BYTES_MAX);
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            for (long at = 0; at < source.length(); at += chunk.limit()) {
                source.read(chunk.clear().limit((int) Math.min(chunk.capacity(), source.length() - at)), at);
                SnapshotStagingFile.write(out, chunk.flip(), at);
            }
        }
    }

    /**
     * Closes the live snapshot, so that the database can checkpoint its WAL again. The snapshot's bytes are then read
     * from {@link #file}.
     */
    void unpin() throws IOException {
        if (walWatch != null) {
            walWatch.cancel(false);
        }
        LiveSnapshot pinned = live;
        live = null;
        if (pinned != null) {
            pinned.close();
        }
    }

    void delete() throws IOException {
        unpin();
        Files.deleteIfExists(file);
    }
}
