package io.quorlite.internal.kvstore.saved;

import io.quorlite.internal.kvstore.table.Checksum;
import io.quorlite.internal.kvstore.table.HeadScan;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A file of heads (history rows without their values) in revision order. Not thread-safe.
 *
 * <p>A block begins with the packed revision of its last head. A head consists of its revision, the length of the
 * prefix that its key shares with the previous key, the rest of the key, the version, the distance to the create
 * revision, the lease, the value's length, and the value's half of the row's checksum. The other half of the row's
 * checksum is recomputed from the decoded head. Comparing the sum of all row checksums with the database's total
 * therefore verifies every field except the value's length, and ties each head to its value. The block's checksum
 * protects the value's length.
 */
final class HeadFile implements Closeable {
    /** "QLH2" in ASCII. */
    private static final int FORMAT = 0x514c4832;

    /**
     * The number of heads (history rows without their values) that are buffered before they are written. After a crash,
     * startup reads the rows of the lost heads from the database instead.
     */
    static final int BLOCK_HEADS_MAX = 256;

    private static final int BLOCK_BYTES = 16 << 10;
    private static final int HEAD_BYTES_MAX =
            8 * Varints.BYTES_MAX + Integer.BYTES; // maximum size of one encoded row, excluding its key

    private final BlockFile file;
    private final Checksum checksums = new Checksum();
    private ByteBuffer buffer = ByteBuffer.allocate(BLOCK_BYTES).putLong(0);
    private int buffered;
    private long previousPacked;
    private byte[] previousKey = {};

    HeadFile(Path path) throws IOException {
        file = new BlockFile(path, FORMAT);
    }

    /**
     * Appends a head (a history row without its value). Its packed revision must be above that of all earlier heads.
     */
    void append(long packed, Bytes key, long createRevision, long version, long lease, int valueLength, long checksum)
            throws IOException {
        byte[] array = key.unsafeArray();
        if (buffer.remaining() < HEAD_BYTES_MAX + array.length) {
            flush();
            if (buffer.remaining() < HEAD_BYTES_MAX + array.length) {
                buffer = ByteBuffer.allocate(Long.BYTES + HEAD_BYTES_MAX + array.length)
                        .putLong(0);
            }
        }
        int mismatch = Arrays.mismatch(previousKey, array);
        int shared = mismatch < 0 ? array.length : mismatch;
        Varints.putRevision(buffer, packed, previousPacked);
        Varints.put(buffer, shared);
        Varints.put(buffer, array.length - shared);
        buffer.put(array, shared, array.length - shared);
        Varints.put(buffer, version);
        Varints.put(buffer, Revision.mainOf(packed) - createRevision);
        Varints.put(buffer, lease);
        Varints.put(buffer, valueLength);
        buffer.putInt((int) checksum);
        previousPacked = packed;
        previousKey = array;
        if (++buffered == BLOCK_HEADS_MAX) {
            flush();
        }
    }

    /** Writes the buffered heads (history rows without their values) to the file as one block. */
    void flush() throws IOException {
        if (buffered == 0) {
            return;
        }
        file.append(buffer.putLong(0, previousPacked));
        buffer = (buffer.capacity() == BLOCK_BYTES ? buffer.clear() : ByteBuffer.allocate(BLOCK_BYTES)).putLong(0);
        buffered = 0;
        previousPacked = 0;
        previousKey = new byte[0];
    }

    /**
     * Visits the heads (history rows without their values) in the block that starts at the byte {@code offset}.
     *
     * @param limit the highest packed revision that the block may contain
     * @return the offset of the next block; {@code offset} if the block is missing, corrupt or above the limit
     */
    long visit(long offset, long limit, HeadScan.Visitor visitor) throws IOException {
        ByteBuffer block = file.read(offset);
        if (block == null || block.getLong() > limit) {
            return offset;
        }
        long packed = 0;
        byte[] array = {};
        while (block.hasRemaining()) {
            packed = Varints.getRevision(block, packed);
            int shared = (int) Varints.get(block);
            int rest = (int) Varints.get(block);
            array = Arrays.copyOf(array, shared + rest);
            block.get(array, shared, rest);
            Bytes key = Bytes.wrap(array);
            long version = Varints.get(block);
            long createRevision = Revision.mainOf(packed) - Varints.get(block);
            long lease = Varints.get(block);
            int valueLength = (int) Varints.get(block);
            long checksum = checksums.ofRow(packed, key, createRevision, version, lease, block.getInt());
            visitor.head(packed, key, createRevision, version, lease, valueLength, checksum);
        }
        return BlockFile.after(offset, block);
    }

    /** Removes the blocks from the byte {@code offset} on. */
    void truncate(long offset) throws IOException {
        file.truncate(offset);
    }

    /** Returns the file's length in bytes, excluding rows that are still buffered. */
    long length() {
        return file.length();
    }

    /** Closes the file and discards the rows that are still buffered. */
    @Override
    public void close() throws IOException {
        file.close();
    }
}
