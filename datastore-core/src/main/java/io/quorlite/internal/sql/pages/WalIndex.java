package io.quorlite.internal.sql.pages;

import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * SQLite's wal-index, the {@code -shm} file: a header, and hash tables that map page numbers to WAL frames. Frames are
 * numbered from 1.
 *
 * <p>This class takes none of SQLite's locks. The caller must ensure that only one thread or SQLite connection writes
 * at a time. Any thread may read concurrently.
 */
final class WalIndex implements Closeable {
    private static final int SEGMENT_BYTES = 32_768;
    private static final int SEGMENT_FRAMES = 4_096;

    /**
     * The largest page size of an arm64 kernel. SQLite maps whole memory pages, and ignores a partial one at the file's
     * end.
     */
    private static final int MEMORY_PAGE_BYTES = 65_536;

    /**
     * The size of the start of the wal-index: two copies of its header, and the checkpoint fields. The first segment
     * therefore indexes fewer frames than the others.
     */
    private static final int HEADER_BYTES = 136;

    private static final int HEADER_FRAMES = HEADER_BYTES / Integer.BYTES;
    private static final int BACKFILLED_AT = 96;
    private static final int HASH_TABLE_AT = SEGMENT_FRAMES * Integer.BYTES;
    private static final int HASH_SLOTS = 2 * SEGMENT_FRAMES;
    private static final int HASH_MULTIPLIER = 383;

    /** The number of attempts to read the header while SQLite is writing it. */
    private static final int READ_ATTEMPTS_MAX = 10_000;

    private final PositionalFile file;
    private volatile ByteBuffer[] segments = {};

    /** Uses a wal-index that an open SQLite connection has initialized. */
    WalIndex(PositionalFile file) {
        this.file = file;
    }

    private ByteBuffer segment(int number) throws IOException {
        ByteBuffer[] mapped = segments;
        return number < mapped.length ? mapped[number] : mapThrough(number);
    }

    private synchronized ByteBuffer mapThrough(int number) throws IOException {
        while (segments.length <= number) {
            long offset = (long) segments.length * SEGMENT_BYTES;
            if (file.length() < offset + SEGMENT_BYTES) {
                // Allocate the blocks now: on a full disk, a write to a sparse mapping would crash the process.
                int bytes = (int) (MEMORY_PAGE_BYTES - offset % MEMORY_PAGE_BYTES);
                file.write(offset, new byte[bytes], bytes);
            }
            ByteBuffer[] more = Arrays.copyOf(segments, segments.length + 1);
            more[segments.length] = file.map(offset, SEGMENT_BYTES).order(ByteOrder.nativeOrder());
            segments = more;
        }
        return segments[number];
    }

    /** Reads the header. */
    WalState state() throws IOException {
        ByteBuffer first = segment(0);
        byte[] header = new byte[WalState.BYTES];
        byte[] copy = new byte[WalState.BYTES];
        for (int attempt = 0; attempt < READ_ATTEMPTS_MAX; attempt++) {
            first.get(0, header);
            VarHandle.fullFence();
            first.get(WalState.BYTES, copy);
            if (Arrays.equals(header, copy)) {
                return WalState.decode(header);
            }
            LockSupport.parkNanos(100_000);
        }
        throw new StorageException("the two copies of the header in SQLite's wal-index differ");
    }

    /**
     * Writes the header. No connection may begin a transaction meanwhile: it would take the half-written header for
     * corruption, and rebuild the index.
     */
    void publish(WalState state) throws IOException {
        ByteBuffer first = segment(0);
        byte[] header = state.encode();
        VarHandle.fullFence();
        first.put(WalState.BYTES, header);
        VarHandle.fullFence();
        first.put(0, header);
    }

    /** Returns the number of frames that checkpoints have copied to the database file. */
    int backfilled() throws IOException {
        int frames = segment(0).getInt(BACKFILLED_AT);
        VarHandle.fullFence();
        return frames;
    }

    private static int segmentOf(int frame) {
        return (frame + HEADER_FRAMES - 1) / SEGMENT_FRAMES;
    }

    private static int framesBefore(int segment) {
        return segment == 0 ? 0 : segment * SEGMENT_FRAMES - HEADER_FRAMES;
    }

    /** Returns the offset, within its segment, at which a frame's page number is stored. */
    private static int pageNumberAt(int frame) {
        return (frame + HEADER_FRAMES - 1) % SEGMENT_FRAMES * Integer.BYTES;
    }

    private static int firstSlot(int page) {
        return page * HASH_MULTIPLIER & HASH_SLOTS - 1;
    }

    private static int nextSlot(int slot) {
        return slot + 1 & HASH_SLOTS - 1;
    }

    private static int slotAt(int slot) {
        return HASH_TABLE_AT + slot * Short.BYTES;
    }

    /** Returns the number of the page that a frame holds. */
    int pageOf(int frame) throws IOException {
        return segment(segmentOf(frame)).getInt(pageNumberAt(frame));
    }

    /** Returns the newest frame up to {@code lastFrame} that holds {@code page}, or 0 if there is none. */
    int find(int page, int lastFrame) throws IOException {
        int found = 0;
        for (int number = lastFrame == 0 ? -1 : segmentOf(lastFrame); number >= 0 && found == 0; number--) {
            ByteBuffer segment = segment(number);
            int slot = firstSlot(page);
            for (int entry = segment.getShort(slotAt(slot)); entry != 0; entry = segment.getShort(slotAt(slot))) {
                int frame = framesBefore(number) + entry;
                if (frame <= lastFrame && segment.getInt(pageNumberAt(frame)) == page) {
                    found = Math.max(found, frame);
                }
                slot = nextSlot(slot);
            }
        }
        return found;
    }

    /**
     * Records that {@code frame} holds {@code page}. Readers ignore the frame until a header includes it. Frames must
     * be added in order.
     */
    void add(int frame, int page) throws IOException {
        int number = segmentOf(frame);
        ByteBuffer segment = segment(number);
        int entry = frame - framesBefore(number);
        if (entry == 1) {
            int start = pageNumberAt(frame);
            segment.put(start, new byte[SEGMENT_BYTES - start]);
        } else {
            removeFrom(segment, pageNumberAt(frame), entry);
        }
        segment.putInt(pageNumberAt(frame), page);
        int slot = firstSlot(page);
        while (segment.getShort(slotAt(slot)) != 0) {
            slot = nextSlot(slot);
        }
        VarHandle.storeStoreFence();
        segment.putShort(slotAt(slot), (short) entry);
    }

    /**
     * Removes a segment's entries from {@code firstEntry} on, which remain from uncommitted transactions. Removes the
     * newest first, so that the probe sequences of older entries stay intact.
     *
     * @param offset the offset of the page number of {@code firstEntry}
     */
    private static void removeFrom(ByteBuffer segment, int offset, int firstEntry) {
        int end = offset;
        while (end < HASH_TABLE_AT && segment.getInt(end) != 0) {
            end += Integer.BYTES;
        }
        for (int at = end - Integer.BYTES; at >= offset; at -= Integer.BYTES) {
            int entry = firstEntry + (at - offset) / Integer.BYTES;
            int slot = firstSlot(segment.getInt(at));
            while (segment.getShort(slotAt(slot)) != entry && segment.getShort(slotAt(slot)) != 0) {
                slot = nextSlot(slot);
            }
            segment.putShort(slotAt(slot), (short) 0);
            segment.putInt(at, 0);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
        if (!FileModes.POSIX) {
            unmap();
        }
    }

    /**
     * Releases the mappings without waiting for a garbage collection, because Windows cannot delete or truncate a
     * mapped file.
     */
    private synchronized void unmap() throws IOException {
        ByteBuffer[] mapped = segments;
        segments = new ByteBuffer[0];
        try {
            Field unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            unsafe.setAccessible(true);
            for (ByteBuffer segment : mapped) {
                unsafe.getType().getMethod("invokeCleaner", ByteBuffer.class).invoke(unsafe.get(null), segment);
            }
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot unmap SQLite's wal-index; on Windows, allow the use of sun.misc.Unsafe", e);
        }
    }
}
