package io.quorlite.internal.sql.pages;

import io.quorlite.internal.storage.sqlite.WalChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Appends one transaction to the WAL and the wal-index. Readers see none of it until the state that {@link #commit}
 * returns is published. Not thread-safe.
 */
final class WalWriter {
    private static final int HEADER_BYTES = 32;
    private static final int SALT_AT = 16;
    private static final int FRAME_HEADER_BYTES = 24;
    private static final int LITTLE_ENDIAN_MAGIC = 0x377f0682;
    private static final int BUFFER_BYTES_MAX = 256 << 10;
    private static final int BUFFER_FRAMES_MIN = 4;

    /**
     * The number of bytes that a large transaction writes between two syncs of the WAL. One large sync at the end would
     * delay the Raft log's syncs.
     */
    private static final long SYNC_BYTES = 4 << 20;

    private final PositionalFile wal;
    private final WalIndex index;
    private final WalState base;
    private final int frameBytes;
    private final WalChecksum checksum;
    private ByteBuffer buffer;
    private int frames;
    private long unsyncedBytes;

    /** @param base the committed state, with the salt of the WAL's header */
    WalWriter(PositionalFile wal, WalIndex index, WalState base) {
        this.wal = wal;
        this.index = index;
        this.base = base;
        this.frames = base.frames();
        this.frameBytes = FRAME_HEADER_BYTES + base.pageBytes();
        this.checksum = new WalChecksum(base.bigEndian(), base.checksum1(), base.checksum2());
        this.buffer = ByteBuffer.allocate(BUFFER_FRAMES_MIN * frameBytes);
    }

    /** Writes the header of a new WAL, and returns the state of that WAL. */
    static WalState start(PositionalFile wal, int change, int pageBytes) throws IOException {
        long salt = ThreadLocalRandom.current().nextLong();
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putInt(LITTLE_ENDIAN_MAGIC)
                .putInt(WalState.FORMAT)
                .putInt(pageBytes)
                .putInt(0)
                .putLong(salt);
        WalChecksum checksum = new WalChecksum(false, 0, 0);
        checksum.add(header.array(), 0, header.position());
        header.putInt(checksum.first()).putInt(checksum.second());
        wal.write(0, header.array(), HEADER_BYTES);
        // Without this sync, a power loss could leave the start of the previous WAL, which recovery would replay over
        // newer pages.
        wal.sync();
        return new WalState(change, false, pageBytes, 0, 0, checksum.first(), checksum.second(), salt);
    }

    /** Returns the salt in the header of an existing WAL. */
    static long salt(PositionalFile wal) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        wal.read(0, header, HEADER_BYTES);
        return ByteBuffer.wrap(header).getLong(SALT_AT);
    }

    /** Returns the length of a WAL with this number of frames. */
    static long length(int frames, int pageBytes) {
        return HEADER_BYTES + (long) frames * (FRAME_HEADER_BYTES + pageBytes);
    }

    /** Returns the offset of the page that a frame holds. */
    static long pageAt(int frame, int pageBytes) {
        return length(frame, pageBytes) - pageBytes;
    }

    void add(int page, byte[] content) throws IOException {
        add(page, content, 0);
    }

    /**
     * Appends the transaction's last page. From then on, crash recovery may find the transaction.
     *
     * @param pageCount the size of the database after the transaction
     */
    WalState commit(int page, byte[] content, int pageCount) throws IOException {
        add(page, content, pageCount);
        flush();
        // Advance the change counter by 2. SQLite's own commit on the leader, which was hidden from readers, used the
        // next value, and the connection that made that commit discards its page cache only if it sees a different one.
        return new WalState(
                base.change() + 2,
                base.bigEndian(),
                base.pageBytes(),
                frames,
                pageCount,
                checksum.first(),
                checksum.second(),
                base.salt());
    }

    private void add(int page, byte[] content, int pageCountIfLast) throws IOException {
        if (!buffer.hasRemaining() && buffer.capacity() < BUFFER_BYTES_MAX) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
        } else if (!buffer.hasRemaining()) {
            flush();
        }
        int start = buffer.position();
        buffer.putInt(page).putInt(pageCountIfLast).putLong(base.salt());
        checksum.add(buffer.array(), start, 2 * Integer.BYTES);
        checksum.add(content, 0, content.length);
        buffer.putInt(checksum.first()).putInt(checksum.second()).put(content);
        index.add(++frames, page);
    }

    private void flush() throws IOException {
        if (unsyncedBytes >= SYNC_BYTES) {
            wal.sync();
            unsyncedBytes = 0;
        }
        wal.write(length(frames, base.pageBytes()) - buffer.position(), buffer.array(), buffer.position());
        unsyncedBytes += buffer.position();
        buffer.clear();
    }
}
