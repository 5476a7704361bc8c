package io.quorlite.internal.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Scans a segment file sequentially for valid records. Not thread-safe. */
final class SegmentScanner {
    private static final int WINDOW_BYTES = 256 << 10;

    private final DiskFile file;
    private final long size;
    private final int salt;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    private long windowAt;

    SegmentScanner(DiskFile file, int salt) throws IOException {
        this.file = file;
        this.size = file.size();
        this.salt = salt;
    }

    /** Returns the header of the record at {@code offset}, or null if there is no valid record. */
    @Nullable RecordHeader record(long offset) throws IOException {
        if (offset + RecordHeader.BYTES > size) {
            return null;
        }
        RecordHeader header = RecordHeader.parse(window, locate(offset, RecordHeader.BYTES));
        if (header == null || offset + header.recordBytes() > size) {
            return null;
        }
        return header.crc() == (crc(offset + 4, offset + header.recordBytes()) ^ salt) ? header : null;
    }

    /** Returns the payload of a record that {@link #record} found. */
    ByteBuffer payload(long offset, RecordHeader record) throws IOException {
        ByteBuffer payload = ByteBuffer.allocate(record.payloadLength());
        file.read(payload, offset + RecordHeader.BYTES);
        return payload.flip();
    }

    /** Returns the offset of the first valid record at or after {@code from}, or -1 if there is none. */
    long nextRecord(long from) throws IOException {
        for (long at = from; at < size; at += Long.BYTES) {
            if (!isZero(at) && record(at) != null) {
                return at;
            }
        }
        return -1;
    }

    /**
     * Returns the salt according to the segment's sync marker, for a segment whose header is corrupt. Returns this
     * scanner's salt if the file does not end with a marker.
     */
    int saltOfMark() throws IOException {
        long end = 0;
        for (long at = 0; at + Long.BYTES <= size; at += Long.BYTES) {
            end = isZero(at) ? end : at + Long.BYTES;
        }
        long offset = end - RecordHeader.BYTES;
        RecordHeader mark = offset < 0 ? null : RecordHeader.parse(window, locate(offset, RecordHeader.BYTES));
        return mark != null && mark.kind() == RecordHeader.MARK && mark.syncedOffset() == offset
                ? mark.crc() ^ crc(offset + 4, end)
                : salt;
    }

    private int crc(long from, long to) throws IOException {
        crc.reset();
        for (long at = from; at < to; ) {
            int length = (int) Math.min(WINDOW_BYTES, to - at);
            crc.update(window.array(), locate(at, length), length);
            at += length;
        }
        return (int) crc.getValue();
    }

    /**
     * The content of a segment after its last valid record.
     *
     * @param marked whether a sync marker confirms that all preceding records are durable
     * @param clean whether the rest is all zeros, apart from that marker
     * @param proof the offset of a later record that proves that the first invalid record was once durable, and so is
     *     corrupt rather than torn; -1 if there is none
     */
    record Tail(boolean marked, boolean clean, long proof) {}

    /**
     * Examines the rest of the file from {@code end}, the offset of the first invalid record, to distinguish a torn
     * append from corruption.
     *
     * <p>Each record states up to which offset the file had been synced when it was written. If a later valid record
     * states at most {@code end}, it belongs to the same, unacknowledged append: the pages of one write reach the disk
     * in any order, so a crash can keep a later record and lose an earlier one. A greater offset proves that the record
     * at {@code end} had been synced.
     */
    Tail tail(long end, long lastIndex) throws IOException {
        RecordHeader first = record(end);
        boolean marked = first != null && first.kind() == RecordHeader.MARK && first.index() == lastIndex;
        boolean clean = true;
        for (long at = marked ? end + RecordHeader.BYTES : end; at < size; ) {
            if (isZero(at)) {
                at += 8;
                continue;
            }
            clean = false;
            RecordHeader found = record(at);
            if (found == null) {
                at += 8;
            } else if (found.syncedOffset() > end) {
                return new Tail(marked, false, at);
            } else {
                at += found.recordBytes();
            }
        }
        return new Tail(marked, clean, -1);
    }

    /**
     * Returns whether the eight bytes at {@code offset} are zero. In a record they hold the checksum and length, which
     * are not both zero.
     */
    private boolean isZero(long offset) throws IOException {
        int length = (int) Math.min(Long.BYTES, size - offset);
        int at = locate(offset, length);
        if (length == Long.BYTES) {
            return window.getLong(at) == 0;
        }
        for (int i = 0; i < length; i++) {
            if (window.get(at + i) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Loads the given file range into the read buffer if needed, and returns the range's position in that buffer. */
    private int locate(long offset, int length) throws IOException {
        if (offset < windowAt || offset + length > windowAt + window.limit()) {
            window.clear();
            window.limit((int) Math.min(WINDOW_BYTES, size - offset));
            windowAt = offset;
            if (file.read(window, offset) < window.limit()) {
                throw new IOException("a Raft log segment was truncated while it was being read");
            }
        }
        return (int) (offset - windowAt);
    }
}
