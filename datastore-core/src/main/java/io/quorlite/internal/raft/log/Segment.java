package io.quorlite.internal.raft.log;

import io.quorlite.replication.CorruptLogException;
import io.quorlite.sofajraft.entity.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * One file of the Raft log: a {@link SegmentHeader}, contiguous records, at most one marker that says the records are
 * synced, and then any preallocated zeros.
 *
 * <p>The log's lock guards the offsets of the records and the offset at which they end. Only one thread appends at a
 * time. A second thread preallocates zeros. The offset {@link #allocated} separates the two: the appending thread
 * writes before it, and the preallocating thread after it. Changing that offset requires the {@link #allocation} lock.
 */
final class Segment implements Closeable {
    private static final String SUFFIX = ".segment";
    private static final int NAME_DIGITS = 20;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10).asReadOnlyBuffer();
    /**
     * The bytes preallocated synchronously for a new file, or by a small append that finds no zeros. The rest is
     * preallocated in the background after that append.
     */
    private static final int FIRST_ALLOCATION_BYTES = 256 << 10;
    /**
     * The number of zero bytes that background preallocation writes per fsync. Kept small, because the fsync of an
     * append may have to wait for them.
     */
    private static final int EXTENSION_BYTES = 512 << 10;

    /**
     * The size of an append that triggers no preallocation. Zeros spare a sync the update of the file's size, which
     * costs less than writing this many bytes twice.
     */
    static final int LARGE_APPEND_BYTES = 512 << 10;

    private final Disk disk;
    private final Path path;
    private final DiskFile file;
    private final SegmentHeader header;
    private final LogOptions options;

    private int[] offsets = new int[64];
    private final BitSet configurations = new BitSet(); // by position in the segment
    private int count;
    private int end = SegmentHeader.BYTES;
    /** The file offset from which all bytes are known to be zero. */
    private long writtenEnd;

    private final Object allocation = new Object();
    private volatile long allocated;
    private volatile boolean extending;
    private volatile boolean closed;

    private Segment(Disk disk, Path path, DiskFile file, SegmentHeader header, LogOptions options) throws IOException {
        this.disk = disk;
        this.path = path;
        this.file = file;
        this.header = header;
        this.options = options;
        this.allocated = file.size();
        this.writtenEnd = allocated;
    }

    static boolean isName(String name) {
        return name.endsWith(SUFFIX);
    }

    static String nameOf(long firstIndex) {
        return String.format("%0" + NAME_DIGITS + "d%s", firstIndex, SUFFIX);
    }

    /** Creates an empty segment. The file gets its final name only after its header is durable. */
    static Segment create(Disk disk, Path directory, SegmentHeader header, LogOptions options) throws IOException {
        Path path = directory.resolve(nameOf(header.firstIndex()));
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        try (DiskFile file = disk.create(temporary)) {
            file.write(header.encode(), 0);
            long size = Math.min(FIRST_ALLOCATION_BYTES, Math.min(options.preallocateBytes(), options.segmentBytes()));
            writeZeros(file, SegmentHeader.BYTES, size);
            file.force();
        }
        disk.rename(temporary, path);
        disk.syncDirectory(directory);
        Segment segment = new Segment(disk, path, disk.open(path), header, options);
        segment.writtenEnd = SegmentHeader.BYTES;
        return segment;
    }

    /** Opens an existing segment without scanning its records. */
    static Segment open(Disk disk, Path path, LogOptions options) throws IOException {
        DiskFile file = disk.open(path);
        try {
            SegmentHeader header = SegmentHeader.read(path, file);
            if (!String.valueOf(path.getFileName()).equals(nameOf(header.firstIndex()))) {
                throw new CorruptLogException(
                        "the Raft log segment " + path + " is corrupt: the first index in its header, "
                                + header.firstIndex() + ", does not match its name");
            }
            return new Segment(disk, path, file, header, options);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    long firstIndex() {
        return header.firstIndex();
    }

    /** Returns the last index, or the first index minus 1 if the segment is empty. */
    long lastIndex() {
        return header.firstIndex() + count - 1;
    }

    int end() {
        return end;
    }

    int salt() {
        return header.salt();
    }

    int recordBytes(long index) {
        int slot = (int) (index - firstIndex());
        return (slot + 1 < count ? offsets[slot + 1] : end) - offsets[slot];
    }

    boolean isConfiguration(long index) {
        return configurations.get((int) (index - firstIndex()));
    }

    Path path() {
        return path;
    }

    SegmentScanner scanner() throws IOException {
        return new SegmentScanner(file, header.salt());
    }

    boolean isEmpty() {
        return count == 0;
    }

    /**
     * Returns whether {@code bytes} more bytes of records fit in the segment, leaving space for the sync marker that
     * follows the last record.
     */
    boolean fits(long bytes) {
        return end + bytes + RecordHeader.BYTES <= options.segmentBytes();
    }

    /**
     * Writes and syncs {@code entries}. Readers see them only after {@link #adopt}.
     *
     * @return the duration of the sync in nanoseconds
     */
    long append(RecordWriter writer, List<LogEntry> entries, long bytes) throws IOException {
        allocate(
                Math.addExact(Math.toIntExact(end + bytes), RecordHeader.BYTES),
                bytes < LARGE_APPEND_BYTES ? Math.min(options.preallocateBytes(), FIRST_ALLOCATION_BYTES) : 0);
        writtenEnd = Math.max(writtenEnd, end + bytes);
        writer.write(file, end, header.salt(), entries);
        long writtenNanos = System.nanoTime();
        file.force();
        return System.nanoTime() - writtenNanos;
    }

    /**
     * Makes the next record in the file, which is {@code bytes} long, visible to readers by adding its offset to the
     * in-memory index.
     */
    void adopt(long bytes, boolean configuration) {
        configurations.set(count, configuration);
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, count * 2);
        }
        offsets[count] = end;
        count++;
        end = Math.toIntExact(end + bytes);
    }

    /**
     * Writes a marker after the last record that says all records so far are synced, which the caller must ensure.
     * Recovery uses the marker to distinguish corruption from a torn write. The marker itself is not synced.
     */
    void mark(RecordWriter writer, long term) throws IOException {
        writtenEnd = Math.max(writtenEnd, (long) end + RecordHeader.BYTES);
        writer.writeMark(file, end, header.salt(), lastIndex(), term);
    }

    void force() throws IOException {
        file.force();
    }

    /** Drops the entries after {@code lastIndexKept}, in memory only. */
    void truncateAfter(long lastIndexKept) {
        int kept = (int) (lastIndexKept - firstIndex() + 1);
        if (kept < count) {
            end = offsets[kept];
            count = kept;
        }
    }

    /** Overwrites everything after the last record with zeros. Durable after the next {@link #force}. */
    void eraseTail() throws IOException {
        writeZeros(file, end, writtenEnd);
        writtenEnd = end;
    }

    /**
     * Reads the records from {@code offset} on and writes them back unchanged, so that the next sync writes them to
     * disk.
     */
    void rewriteFrom(int offset) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(1 << 20, end - offset));
        for (int at = offset; at < end; at += chunk.limit()) {
            chunk.clear().limit(Math.min(chunk.capacity(), end - at));
            file.read(chunk, at);
            file.write(chunk.flip(), at);
        }
    }

    /** Reads an entry from the file and verifies its checksum. */
    LogEntry read(long index) throws IOException {
        int start = offsets[(int) (index - firstIndex())];
        ByteBuffer bytes = ByteBuffer.allocate(recordBytes(index));
        int length = file.read(bytes, start);
        RecordHeader record = length == bytes.capacity() ? RecordHeader.parse(bytes, 0) : null;
        if (record == null
                || record.index() != index
                || record.recordBytes() != length
                || !hasValidChecksum(record, bytes)) {
            throw new CorruptLogException("the Raft log segment " + path + " is corrupt at offset " + start + ", index "
                    + index + ": the record is invalid now, although it was intact when it was written or when the log"
                    + " was opened");
        }
        bytes.position(RecordHeader.BYTES).limit(RecordHeader.BYTES + record.payloadLength());
        return EntryCodec.decode(record, bytes);
    }

    private boolean hasValidChecksum(RecordHeader record, ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(4, bytes.capacity() - 4));
        return record.crc() == ((int) crc.getValue() ^ header.salt());
    }

    /**
     * Extends the preallocated part of the file to at least {@code needed} bytes before an append. Writes zeros only
     * after the offset {@code needed}, because the append itself writes the bytes before that offset.
     */
    private void allocate(long needed, int growthBytes) throws IOException {
        if (needed <= allocated) {
            return;
        }
        synchronized (allocation) {
            if (needed <= allocated) {
                return; // the background thread was ahead
            }
            long target = Math.min(allocated + growthBytes, options.segmentBytes());
            writeZeros(file, needed, target);
            allocated = Math.max(needed, target);
        }
    }

    /** Preallocates more zeros on {@code executor} if the records are close to the end of the file. */
    void allocateAhead(Executor executor, Consumer<Throwable> onFailure) {
        boolean enough = allocated - end >= options.preallocateBytes() / 2 || allocated >= options.segmentBytes();
        if (!enough && !extending) {
            extending = true;
            executor.execute(() -> extend(onFailure));
        }
    }

    private void extend(Consumer<Throwable> onFailure) {
        try {
            long target = Math.min(allocated + options.preallocateBytes(), options.segmentBytes());
            boolean more = true;
            while (more) {
                more = extendTowards(target);
            }
        } catch (IOException | RuntimeException | Error e) {
            synchronized (allocation) {
                if (!closed) {
                    onFailure.accept(e);
                }
            }
        }
        extending = false;
    }

    /** Writes the next chunk of zeros up to the offset {@code target}, and returns whether it wrote any. */
    private boolean extendTowards(long target) throws IOException {
        synchronized (allocation) {
            if (closed || allocated >= target) {
                return false;
            }
            long end = Math.min(allocated + EXTENSION_BYTES, target);
            // Linux reports a failed write-back once per file handle. With a separate handle, this force cannot consume
            // an error that the writer's force must see. The handle is open only under the lock, so it cannot outlive
            // close().
            try (DiskFile own = disk.open(path)) {
                writeZeros(own, allocated, end);
                own.force();
            }
            allocated = end;
            return true;
        }
    }

    private static void writeZeros(DiskFile file, long from, long to) throws IOException {
        for (long at = from; at < to; ) {
            ByteBuffer zeros = ZEROS.duplicate();
            zeros.limit((int) Math.min(zeros.capacity(), to - at));
            at += zeros.limit();
            file.write(zeros, at - zeros.limit());
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (allocation) {
            closed = true;
            file.close();
        }
    }

    /** Closes and deletes the file. The deletion is durable after the directory has been synced. */
    void delete() throws IOException {
        close();
        disk.delete(path);
    }
}
