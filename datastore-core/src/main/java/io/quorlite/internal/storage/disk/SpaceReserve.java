package io.quorlite.internal.storage.disk;

import io.quorlite.internal.storage.files.DataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;

/**
 * A file that only occupies disk space, which is released when the disk is full. Thread-safe.
 *
 * <p>The file is filled with random bytes, because file systems allocate no blocks for sparse files and some compress
 * data.
 */
public class SpaceReserve {
    private static final String NAME = DataFile.RESERVE.fileName();

    /**
     * The number of bytes appended to the reserve file per fsync. Kept small, because an fsync of the Raft log has to
     * wait for them.
     */
    private static final int CHUNK_BYTES = 1 << 20;

    /**
     * The size of the buffer through which the reserve file (a placeholder that only occupies disk space) is written.
     * Buffers as large as {@code CHUNK_BYTES} would fill the JVM's young generation on an otherwise idle node.
     */
    private static final int BUFFER_BYTES = 32 << 10;

    private final Path directory;
    private final Path file;
    private final SplittableRandom noise = new SplittableRandom();
    private boolean released;

    public SpaceReserve(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    synchronized long bytes() throws IOException {
        return Files.exists(file) ? Files.size(file) : 0;
    }

    /**
     * Grows the reserve file (a placeholder that only occupies disk space) by one chunk, up to a size of
     * {@code goalBytes}. Does nothing if the file, at that full size, would leave less than {@code goalBytes} free on
     * its disk. That disk is checked here because it may be fuller than the disks of the log and the database.
     */
    synchronized void grow(long goalBytes) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (released || free - (goalBytes - bytes()) < goalBytes) {
            return;
        }
        try (FileChannel channel = open()) {
            long size = channel.size();
            long end = Math.min(size + CHUNK_BYTES, goalBytes);
            byte[] part = new byte[BUFFER_BYTES];
            while (size < end) {
                noise.nextBytes(part);
                size += channel.write(ByteBuffer.wrap(part, 0, (int) Math.min(BUFFER_BYTES, end - size)), size);
            }
            channel.force(true);
        }
    }

    /**
     * Truncates the reserve file (a placeholder that only occupies disk space) to {@code keptBytes}. The released disk
     * space is free when the method returns.
     */
    synchronized void shrink(long keptBytes) throws IOException {
        if (bytes() > keptBytes) {
            try (FileChannel channel = open()) {
                channel.truncate(keptBytes);
                channel.force(true); // some file systems free blocks only with their journal's next commit
            }
        }
    }

    /**
     * Truncates the reserve file (a placeholder that only occupies disk space) to 0 bytes, and makes later calls of
     * {@link #grow} do nothing.
     */
    synchronized void releasePermanently() throws IOException {
        released = true;
        shrink(0);
    }

    private FileChannel open() throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}
