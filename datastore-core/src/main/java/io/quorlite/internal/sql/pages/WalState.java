package io.quorlite.internal.sql.pages;

import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.storage.sqlite.WalChecksum;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The header of SQLite's wal-index, which tells a connection how much of the WAL is committed.
 *
 * @param change a counter that changes with each commit, so that connections discard their page caches
 * @param bigEndian whether the WAL's checksums treat the content as big-endian words
 * @param frames the number of committed frames
 * @param pageCount the size of the database in pages; undefined if there are no frames
 * @param checksum1 the first half of the last committed frame's checksum
 * @param checksum2 the second half of that checksum
 * @param salt the value that SQLite writes into new frames. Recovery accepts a frame only if this value equals the salt
 *     in the WAL's header
 */
record WalState(
        int change,
        boolean bigEndian,
        int pageBytes,
        int frames,
        int pageCount,
        int checksum1,
        int checksum2,
        long salt) {
    static final int BYTES = 48;

    /** The only version of the WAL and wal-index formats, unchanged since SQLite 3.7.0. */
    static final int FORMAT = 3_007_000;

    private static final int CHECKSUMMED_BYTES = 40;

    /**
     * Decodes a header. The wal-index uses the host's byte order, except for the salt, which is copied from the WAL as
     * bytes.
     */
    static WalState decode(byte[] header) {
        ByteBuffer in = ByteBuffer.wrap(header).order(ByteOrder.nativeOrder());
        if (in.getInt(0) != FORMAT) {
            throw new StorageException(
                    "SQLite's wal-index has format " + in.getInt(0) + ", but Quorlite supports only format " + FORMAT
                            + "; use the version of sqlite-jdbc that Quorlite was released with");
        }
        int size = in.getShort(14) & 0xffff;
        return new WalState(
                in.getInt(8),
                header[13] != 0,
                size == 1 ? 1 << 16 : size,
                in.getInt(16),
                in.getInt(20),
                in.getInt(24),
                in.getInt(28),
                ByteBuffer.wrap(header).getLong(32));
    }

    byte[] encode() {
        byte[] header = new byte[BYTES];
        ByteBuffer out = ByteBuffer.wrap(header).order(ByteOrder.nativeOrder());
        out.putInt(FORMAT).putInt(0).putInt(change).put((byte) 1).put((byte) (bigEndian ? 1 : 0));
        out.putShort((short) (pageBytes | pageBytes >> 16))
                .putInt(frames)
                .putInt(pageCount)
                .putInt(checksum1)
                .putInt(checksum2);
        ByteBuffer.wrap(header).putLong(32, salt);
        WalChecksum checksum = new WalChecksum(ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN), 0, 0);
        checksum.add(header, 0, CHECKSUMMED_BYTES);
        out.putInt(CHECKSUMMED_BYTES, checksum.first()).putInt(CHECKSUMMED_BYTES + 4, checksum.second());
        return header;
    }

    /** Returns this state with all bits of the salt inverted. */
    WalState withInvertedSalt() {
        return new WalState(change, bigEndian, pageBytes, frames, pageCount, checksum1, checksum2, ~salt);
    }
}
