package io.quorlite.internal.storage.sqlite;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a closed database's WAL, including those after a corrupt frame, which SQLite ignores. A frame stores
 * the running checksum, so each frame can be verified against its predecessor alone. Reads only. Not thread-safe.
 */
public final class WalFrames implements Closeable {
    static final int HEADER_BYTES = 32;
    static final int FRAME_HEADER_BYTES = 24;
    private static final int PAGE_BYTES_AT = 8;
    private static final int SALT_AT = 16;
    private static final int CHECKSUM_AT = 24;
    private static final int FRAME_SALT_AT = 8;
    private static final int FRAME_CHECKSUM_AT = 16;

    /** @param pageCount the database's size if the frame ends a transaction, or else 0 */
    private record Frame(int page, int pageCount, long offset, boolean valid) {}

    private final Path file;
    private final Path walFile;
    private final List<Frame> frames = new ArrayList<>();
    private @Nullable RandomAccessFile database;
    private @Nullable RandomAccessFile wal;
    private int pageBytes = DatabasePages.BYTES;
    private int acceptedBySqlite; // the number of frames before the first invalid one

    private WalFrames(Path file, Path walFile) {
        this.file = file;
        this.walFile = walFile;
    }

    /** Scans the WAL of the database {@code file}. Either file may be missing. */
    public static WalFrames of(Path file) throws IOException {
        return of(file, DatabaseFiles.sibling(file, "-wal"));
    }

    /** Scans {@code wal} as if it were the WAL of the database {@code file}. Either file may be missing. */
    public static WalFrames of(Path file, Path wal) throws IOException {
        WalFrames found = new WalFrames(file, wal);
        try {
            found.database = open(file);
            found.wal = open(wal);
            found.scan();
            return found;
        } catch (IOException | RuntimeException e) {
            found.close();
            throw e;
        }
    }

    private static @Nullable RandomAccessFile open(Path file) throws IOException {
        return Files.exists(file) ? new RandomAccessFile(file.toFile(), "r") : null;
    }

    private void scan() throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        read(wal, 0, header.array());
        boolean bigEndian = (header.getInt(0) & 1) == 1;
        WalChecksum ofHeader = new WalChecksum(bigEndian, 0, 0);
        ofHeader.add(header.array(), 0, CHECKSUM_AT);
        long computed = ofHeader.both();
        long stored = header.getLong(CHECKSUM_AT);
        boolean unbroken = computed == stored && header.getInt(PAGE_BYTES_AT) > 0;
        long salt = unbroken ? header.getLong(SALT_AT) : 0;
        pageBytes = unbroken ? header.getInt(PAGE_BYTES_AT) : pageBytes;
        bigEndian = unbroken ? bigEndian : ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN);
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + pageBytes);
        for (long at = HEADER_BYTES, end = length(wal); at + frame.capacity() <= end; at += frame.capacity()) {
            read(wal, at, frame.array());
            salt = salt == 0 ? frame.getLong(FRAME_SALT_AT) : salt;
            long expected = frame.getLong(FRAME_CHECKSUM_AT);
            long found = checksum(bigEndian, stored, frame.array());
            // The predecessor's stored checksum may be the corrupt part.
            boolean valid = found == expected
                    || (computed != stored && checksum(bigEndian, computed, frame.array()) == expected);
            long saltErrors = Long.bitCount(frame.getLong(FRAME_SALT_AT) ^ salt);
            unbroken &= valid && saltErrors == 0 && frame.getInt(0) > 0;
            if (saltErrors <= 1 && frame.getInt(0) > 0) { // other salts mark earlier WALs and hidden commits
                frames.add(new Frame(frame.getInt(0), frame.getInt(Integer.BYTES), at + FRAME_HEADER_BYTES, valid));
            }
            acceptedBySqlite += unbroken ? 1 : 0;
            computed = found;
            stored = expected;
        }
    }

    /** Returns the running checksum after a frame. */
    static long checksum(boolean bigEndian, long before, byte[] frame) {
        WalChecksum checksum = new WalChecksum(bigEndian, (int) (before >>> Integer.SIZE), (int) before);
        checksum.add(frame, 0, FRAME_SALT_AT);
        checksum.add(frame, FRAME_HEADER_BYTES, frame.length - FRAME_HEADER_BYTES);
        return checksum.both();
    }

    /** Returns whether SQLite would discard a commit, because that commit or an earlier frame is torn or corrupt. */
    boolean hidesCommits() {
        return frames.stream().skip(acceptedBySqlite).anyMatch(frame -> frame.pageCount > 0);
    }

    /** Returns whether a valid commit follows the first invalid frame. A torn last write does not cause that. */
    boolean hasGap() {
        return frames.stream().skip(acceptedBySqlite).anyMatch(frame -> frame.valid && frame.pageCount > 0);
    }

    /** Returns the database as SQLite would recover it. */
    DatabaseImage recovered() throws IOException {
        return image(frames.subList(0, acceptedBySqlite), false);
    }

    /** Returns the database file without its WAL. */
    DatabaseImage checkpointed() throws IOException {
        return image(List.of(), false);
    }

    /** Returns the versions of the database that may be intact, newest first. The first includes the invalid frames. */
    public List<DatabaseImage> candidates() throws IOException {
        return Stream.of(image(frames, true), image(frames, false), recovered(), checkpointed())
                .distinct()
                .toList();
    }

    /** @param withInvalid if false, the page of an invalid frame comes from a later frame or from the database file */
    private DatabaseImage image(List<Frame> used, boolean withInvalid) throws IOException {
        int end = used.size();
        while (end > 0 && used.get(end - 1).pageCount <= 0) {
            end--;
        }
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        for (Frame frame : used.subList(0, end)) {
            if (frame.valid || withInvalid) {
                offsets.put(frame.page, frame.offset);
            } else {
                offsets.remove(frame.page);
            }
        }
        int filePages = (int) ((length(database) + pageBytes - 1) / pageBytes);
        Frame last = end == 0 ? null : used.get(end - 1);
        int pageCount =
                last == null ? filePages : last.valid ? last.pageCount : Math.min(last.pageCount, filePages + end);
        return new DatabaseImage(this, offsets.headMap(pageCount + 1), pageCount);
    }

    Path file() {
        return file;
    }

    /** Returns whether SQLite would use this WAL for the database. */
    boolean isInUse() {
        return walFile.equals(DatabaseFiles.sibling(file, "-wal"));
    }

    int pageBytes() {
        return pageBytes;
    }

    void readPage(int page, @Nullable Long walOffset, byte[] target) throws IOException {
        read(walOffset == null ? database : wal, walOffset == null ? (page - 1L) * pageBytes : walOffset, target);
    }

    /** Fills {@code target}, with zeros after the end of the file. */
    private static void read(@Nullable RandomAccessFile from, long offset, byte[] target) throws IOException {
        int bytes = (int) Math.max(0, Math.min(target.length, length(from) - offset));
        if (from != null && bytes > 0) {
            from.seek(offset);
            from.readFully(target, 0, bytes);
        }
        Arrays.fill(target, bytes, target.length, (byte) 0);
    }

    private static long length(@Nullable RandomAccessFile file) throws IOException {
        return file == null ? 0 : file.length();
    }

    @Override
    public void close() throws IOException {
        try (RandomAccessFile first = database;
                RandomAccessFile second = wal) {
            frames.clear();
        }
    }
}
