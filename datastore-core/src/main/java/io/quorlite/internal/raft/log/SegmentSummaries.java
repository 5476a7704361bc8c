package io.quorlite.internal.raft.log;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/**
 * The record sizes and terms of the full segments, which a clean shutdown saves so that the next start need not read
 * the applied part of the log. Not thread-safe.
 *
 * <pre>
 * for each segment:  first index (8) | salt (4) | next segment's salt (4) | length of the records' part (4)
 *   for each record: size, with two flags in its low bits (4) | term, if it has the flag NEW_TERM (8)
 * CRC-32C of all preceding bytes (4)
 * </pre>
 *
 * <p>A full segment changes only in a truncation, which deletes the next segment. The next segment's random salt
 * therefore proves that a summary is current.
 *
 * <p>The file is a cache: an invalid file is ignored, and each start deletes the file. If a later read finds a corrupt
 * record, the member stops without saving summaries, so its next start verifies every record and repairs the log.
 */
final class SegmentSummaries {
    private static final String NAME = "summaries";
    private static final int HEADER_BYTES = 20;
    private static final int FILE_BYTES_MAX = 8 << 20;
    private static final int CONFIGURATION = 1;
    private static final int NEW_TERM = 2;

    private record Key(long firstIndex, int salt, int nextSalt) {}

    /** Receives the records of a segment in order. */
    interface Records {
        void add(int bytes, long term, boolean configuration) throws IOException;
    }

    private final Map<Key, ByteBuffer> summaries = new HashMap<>();

    private SegmentSummaries() {}

    /** Saves the summaries of the oldest full segments, up to the file's size limit. Does not sync the file. */
    static void save(Disk disk, Path directory, List<Segment> segments, LongUnaryOperator termAt) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (int i = 0; i + 1 < segments.size(); i++) {
            Segment segment = segments.get(i);
            byte[] records = encode(segment, termAt);
            if (bytes.size() + HEADER_BYTES + records.length + Integer.BYTES > FILE_BYTES_MAX) {
                break;
            }
            out.writeLong(segment.firstIndex());
            out.writeInt(segment.salt());
            out.writeInt(segments.get(i + 1).salt());
            out.writeInt(records.length);
            out.write(records);
        }
        if (bytes.size() > 0) {
            out.writeInt(crc(ByteBuffer.wrap(bytes.toByteArray())));
            try (DiskFile file = disk.create(directory.resolve(NAME))) {
                file.write(ByteBuffer.wrap(bytes.toByteArray()), 0);
            }
        }
    }

    private static byte[] encode(Segment segment, LongUnaryOperator termAt) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        long previous = 0;
        for (long index = segment.firstIndex(); index <= segment.lastIndex(); index++) {
            long term = termAt.applyAsLong(index);
            out.writeInt(segment.recordBytes(index)
                    | (segment.isConfiguration(index) ? CONFIGURATION : 0)
                    | (term == previous ? 0 : NEW_TERM));
            if (term != previous) {
                out.writeLong(term);
            }
            previous = term;
        }
        return bytes.toByteArray();
    }

    /** Reads and deletes the file. The caller must sync the directory. */
    static SegmentSummaries take(Disk disk, Path directory) throws IOException {
        SegmentSummaries found = new SegmentSummaries();
        Path path = directory.resolve(NAME);
        if (!disk.exists(path)) {
            return found;
        }
        ByteBuffer bytes;
        try (DiskFile file = disk.open(path)) {
            bytes = ByteBuffer.allocate((int) Math.min(file.size(), FILE_BYTES_MAX));
            file.read(bytes, 0);
        } finally {
            disk.delete(path);
        }
        int end = bytes.flip().limit() - Integer.BYTES;
        if (end >= HEADER_BYTES && bytes.getInt(end) == crc(bytes.slice(0, end))) {
            while (bytes.position() < end) {
                Key key = new Key(bytes.getLong(), bytes.getInt(), bytes.getInt());
                int length = bytes.getInt();
                found.summaries.put(key, bytes.slice(bytes.position(), length));
                bytes.position(bytes.position() + length);
            }
        }
        return found;
    }

    /**
     * Passes the records of {@code segment} to {@code records}, or does nothing if the segment has no current summary.
     */
    void replay(Segment segment, Segment next, Records records) throws IOException {
        ByteBuffer summary = summaries.remove(new Key(segment.firstIndex(), segment.salt(), next.salt()));
        long term = 0;
        while (summary != null && summary.hasRemaining()) {
            int word = summary.getInt();
            term = (word & NEW_TERM) == 0 ? term : summary.getLong();
            records.add(word & ~(CONFIGURATION | NEW_TERM), term, (word & CONFIGURATION) != 0);
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
