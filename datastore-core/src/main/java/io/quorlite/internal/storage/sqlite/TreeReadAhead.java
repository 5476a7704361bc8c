package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Loads a table's pages into the operating system's cache ahead of {@code PRAGMA quick_check}. Not thread-safe.
 *
 * <p>That check visits a b-tree from right to left, so it reads a table that grew by appends backwards. The kernel
 * reads ahead only forwards, and every page would cost one request to the disk. This class follows the interior pages
 * in the check's order, and reads each batch of leaves in ascending order. It accepts any content, since the file may
 * be corrupt.
 */
final class TreeReadAhead {
    private static final int INTERIOR_TABLE_PAGE = 5;
    private static final int CELL_COUNT_AT = 3;
    private static final int RIGHT_CHILD_AT = 8;
    private static final int CELL_OFFSETS_AT = 12;

    /** The depth at which SQLite considers a b-tree corrupt. */
    private static final int HEIGHT_MAX = 20;

    /** A page of the b-tree. Leaves have the height 0. */
    private record Page(long number, int height) {}

    private final RandomAccessFile file; // not a channel, which an interrupt would close
    private final long fileBytes;
    private final ByteBuffer page;
    private final Deque<Page> pending = new ArrayDeque<>();

    /**
     * Prepares to read the b-tree that starts at the page {@code root}.
     *
     * @param file a database without a WAL
     */
    TreeReadAhead(RandomAccessFile file, int pageBytes, long root) throws IOException {
        this.file = file;
        this.fileBytes = file.length();
        this.page = ByteBuffer.allocate(pageBytes);
        int height = 0;
        for (long number = root; height < HEIGHT_MAX && readInterior(number); height++) {
            number = pageNumberAt(RIGHT_CHILD_AT);
        }
        pending.push(new Page(root, height));
    }

    /**
     * Reads the next {@code count} pages that {@code PRAGMA quick_check} will visit, and returns the page numbers of
     * the leaves among them.
     */
    long[] advance(int count) throws IOException {
        long[] leaves = new long[pending.isEmpty() ? 0 : count];
        int found = 0;
        for (int i = 0; i < count && !pending.isEmpty(); i++) {
            Page next = pending.pop();
            if (next.height() == 0) {
                leaves[found++] = next.number();
            } else if (readInterior(next.number())) {
                pushChildren(next.height() - 1);
            }
        }
        leaves = Arrays.copyOf(leaves, found);
        Arrays.sort(leaves);
        for (long leaf : leaves) {
            var unused = read(leaf);
        }
        return leaves;
    }

    private void pushChildren(int height) {
        int cells = Math.min(page.getChar(CELL_COUNT_AT), (page.capacity() - CELL_OFFSETS_AT) / Character.BYTES);
        for (int cell = 0; cell < cells; cell++) {
            int at = page.getChar(CELL_OFFSETS_AT + cell * Character.BYTES);
            if (at <= page.capacity() - Integer.BYTES) {
                pending.push(new Page(pageNumberAt(at), height));
            }
        }
        pending.push(new Page(pageNumberAt(RIGHT_CHILD_AT), height));
    }

    private long pageNumberAt(int offset) {
        return Integer.toUnsignedLong(page.getInt(offset));
    }

    private boolean readInterior(long number) throws IOException {
        return read(number) && page.get(0) == INTERIOR_TABLE_PAGE;
    }

    /** Reads a page, and returns false if the file has no such page. */
    private boolean read(long number) throws IOException {
        long offset = (number - 1) * page.capacity();
        if (offset < 0 || offset + page.capacity() > fileBytes) {
            return false;
        }
        file.seek(offset);
        file.readFully(page.array());
        return true;
    }
}
