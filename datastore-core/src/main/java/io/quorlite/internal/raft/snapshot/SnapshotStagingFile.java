package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.storage.files.DurableFile;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.Objects;

/**
 * The staging file into which snapshots are downloaded. Content left by an earlier attempt is reused: a download of the
 * same snapshot resumes. For another snapshot, or after a restart, the file's blocks are compared with the sender's by
 * hash, and only those that differ are downloaded. Not thread-safe. Only tests extend this class.
 */
public class SnapshotStagingFile {
    public static final String NAME = "received";
    /** The name of the file that holds the snapshot's expected size, in decimal, while the download is incomplete. */
    static final String LENGTH = "received.length";

    /** After a snapshot download, at least 1/{@code FREE_SHARE} of the snapshot's size must remain free on the disk. */
    private static final int FREE_SHARE = 16;

    private final Path staging;
    private final Path file;
    private long source;
    private long snapshotId;
    private long fetched; // the length of the prefix that matches the current snapshot

    public SnapshotStagingFile(Path staging) {
        this.staging = staging;
        this.file = staging.resolve(NAME);
    }

    Path file() {
        return file;
    }

    /** Starts or resumes the download of a snapshot. Returns the number of bytes already downloaded. */
    long begin(long source, long snapshotId) {
        if (this.source != source || this.snapshotId != snapshotId) {
            this.source = source;
            this.snapshotId = snapshotId;
            fetched = 0;
        }
        return fetched;
    }

    /** Records that the file matches the current snapshot up to {@code offset}. */
    void fetchedTo(long offset) {
        fetched = Math.max(fetched, offset);
    }

    /**
     * Discards the download progress, so that the next download compares all of the staging file's blocks with the
     * sender's hashes.
     */
    void resetProgress() {
        source = 0;
    }

    void delete() throws IOException {
        resetProgress();
        Files.deleteIfExists(file);
        Files.deleteIfExists(staging.resolve(LENGTH));
    }

    /**
     * Writes the snapshot's total size to a file in the staging directory, so that other processes can report the
     * download's progress ({@link SnapshotProgress}).
     */
    void publishLength(long length) throws IOException {
        Files.writeString(staging.resolve(LENGTH), Long.toString(length));
    }

    /**
     * Checks the free disk space.
     *
     * @throws IOException if a snapshot of {@code length} bytes would fill the disk, which the rest of the member also
     *     needs
     */
    void requireFreeSpace(long length) throws IOException {
        requireFreeSpace(file, length);
    }

    static void requireFreeSpace(Path file, long length) throws IOException {
        long existingBytes = Files.exists(file) ? Files.size(file) : 0;
        long free = freeBytes(Objects.requireNonNull(file.getParent()));
        if (free < length - existingBytes + length / FREE_SHARE) {
            throw new IOException(
                    "not enough disk space for a snapshot of " + length + " bytes: " + free + " bytes are free");
        }
    }

    /**
     * Returns the usable space of {@code directory}'s file system in bytes, or {@code Long.MAX_VALUE} if it reports a
     * size of 0.
     */
    public static long freeBytes(Path directory) {
        File place = directory.toFile();
        return place.getTotalSpace() == 0 ? Long.MAX_VALUE : place.getUsableSpace();
    }

    FileChannel open() throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Truncates the file to {@code length} bytes and syncs it. */
    void finish(FileChannel channel, long length) throws IOException {
        channel.truncate(length);
        channel.force(true);
        Files.deleteIfExists(staging.resolve(LENGTH));
        DurableFile.syncDirectory(staging);
    }

    /**
     * Returns which blocks of the local file, from {@code offset} to {@code end}, match the sender's
     * {@link BlockHashes} and so need not be downloaded.
     */
    static BitSet matchingBlocks(FileChannel channel, long offset, long end, byte[] hashes) throws IOException {
        BitSet same = new BitSet();
        int blocks = Math.min(hashes.length / BlockHashes.BYTES, BlockHashes.count(end - offset));
        for (int block = 0; block < blocks; block++) {
            long at = offset + (long) block * BlockHashes.BLOCK_BYTES;
            int length = (int) Math.min(BlockHashes.BLOCK_BYTES, end - at);
            same.set(block, at + length <= channel.size() && BlockHashes.equal(channel, at, length, hashes, block));
        }
        return same;
    }

    static void write(FileChannel channel, ByteBuffer chunk, long offset) throws IOException {
        long at = offset;
        while (chunk.hasRemaining()) {
            at += channel.write(chunk, at);
        }
    }
}
