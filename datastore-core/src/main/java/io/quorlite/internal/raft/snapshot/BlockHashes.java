package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.support.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/**
 * Hashes of a snapshot file's 64 KiB blocks, which let two members find the blocks they have in common and transfer
 * only the rest. A hash is the first 16 bytes of the SHA-256. CRCs would be unsafe: if two different blocks had the
 * same CRC, the final CRC check of the whole file would pass too.
 */
final class BlockHashes {
    static final int BLOCK_BYTES = 1 << 16;
    static final int BYTES = 16;

    private BlockHashes() {}

    static int count(long bytes) {
        return Math.toIntExact((bytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    /**
     * Returns the concatenated hashes of all blocks from {@code offset} to {@code end}. The last block may be short.
     */
    static byte[] of(SnapshotBytes content, long offset, long end) throws IOException {
        byte[] all = new byte[count(end - offset) * BYTES];
        for (int block = 0; block * BYTES < all.length; block++) {
            long at = offset + (long) block * BLOCK_BYTES;
            byte[] hash = hash(content, at, (int) Math.min(BLOCK_BYTES, end - at));
            System.arraycopy(hash, 0, all, block * BYTES, BYTES);
        }
        return all;
    }

    /** Returns whether the block at {@code offset} matches the hash at index {@code block} of {@code hashes}. */
    static boolean equal(FileChannel channel, long offset, int length, byte[] hashes, int block) throws IOException {
        int from = block * BYTES;
        return Arrays.equals(hash(SnapshotBytes.of(channel), offset, length), 0, BYTES, hashes, from, from + BYTES);
    }

    private static byte[] hash(SnapshotBytes content, long offset, int length) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(length);
        content.read(block, offset);
        return Sha256.of(block.array());
    }
}
