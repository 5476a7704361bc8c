package io.quorlite.internal.kvstore.saved;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file of checksummed blocks, which is never synced. A block is its length in bytes, its checksum, the
 * checksum of those two numbers, and its content. Reading stops at the first block that is torn or corrupt.
 *
 * <p>Uses no {@code FileChannel}, which an interrupt of the calling thread would close. Not thread-safe.
 */
final class BlockFile implements Closeable {
    private static final int HEADER_BYTES = 3 * Integer.BYTES;

    private final RandomAccessFile file;
    private final int format;
    private long length;

    /**
     * Opens or creates a file.
     *
     * @param format identifies the encoding of the blocks; it is part of each checksum, so that blocks in another
     *     encoding count as corrupt
     */
    BlockFile(Path path, int format) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "rw");
        this.format = format;
        this.length = file.length();
    }

    /** Returns the content of the block at the byte {@code offset}, or null if no intact block starts there. */
    @Nullable ByteBuffer read(long offset) throws IOException {
        if (length - offset < HEADER_BYTES) {
            return null;
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        file.seek(offset);
        file.readFully(header.array());
        int bytes = header.getInt();
        int checksum = header.getInt();
        if (header.getInt() != checksum(header.array(), 2 * Integer.BYTES)
                || bytes < 0
                || bytes > length - offset - HEADER_BYTES) {
            return null;
        }
        byte[] content = new byte[bytes];
        file.readFully(content);
        return checksum(content, bytes) == checksum ? ByteBuffer.wrap(content) : null;
    }

    /** Returns the offset that follows {@code block}, which {@link #read} returned for {@code offset}. */
    static long after(long offset, ByteBuffer block) {
        return offset + HEADER_BYTES + block.capacity();
    }

    /** Appends the bytes before the position of {@code content} as one block. */
    void append(ByteBuffer content) throws IOException {
        int bytes = content.position();
        ByteBuffer block = ByteBuffer.allocate(HEADER_BYTES + bytes);
        block.putInt(bytes).putInt(checksum(content.array(), bytes));
        block.putInt(checksum(block.array(), 2 * Integer.BYTES)).put(content.array(), 0, bytes);
        file.seek(length);
        file.write(block.array());
        length += block.capacity();
    }

    /** Removes all bytes from {@code offset} on. */
    void truncate(long offset) throws IOException {
        if (offset < length) {
            file.setLength(offset);
            length = offset;
        }
    }

    long length() {
        return length;
    }

    private int checksum(byte[] array, int bytes) {
        CRC32C crc = new CRC32C();
        crc.update(array, 0, bytes);
        return (int) crc.getValue() ^ format;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
