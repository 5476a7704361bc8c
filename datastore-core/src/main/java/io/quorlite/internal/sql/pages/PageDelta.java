package io.quorlite.internal.sql.pages;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The encoding of a changed page in a log entry, as the byte ranges in which it differs from its previous content.
 * Numbers are big-endian.
 *
 * <pre>
 * page   page number:4 | CRC-32C of the new content:4 | ranges:2 | range*
 * range  offset:2 | length - 1:2 | bytes
 * </pre>
 *
 * The previous content of a page beyond the old end of the database is all zeros.
 */
final class PageDelta {
    /**
     * The number of bytes that are compared at a time. A changed range ends at the first unchanged unit, because
     * including that unit would take more bytes than the header of a new range.
     */
    private static final int UNIT_BYTES = Long.BYTES;

    private static final int PAGE_HEADER_BYTES = 10;
    private static final int RANGE_HEADER_BYTES = 4;
    private static final VarHandle UNITS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private PageDelta() {}

    /** Returns the largest size that the encoding of one page can have. */
    static int bytesMax(int pageBytes) {
        return PAGE_HEADER_BYTES + RANGE_HEADER_BYTES + pageBytes;
    }

    static void encode(ByteBuffer out, int page, int crc, byte[] before, byte[] after) {
        int countAt = out.putInt(page).putInt(crc).position();
        out.putShort((short) 0);
        int count = 0;
        for (int start = nextDifference(before, after, 0); start < after.length; count++) {
            int end = start + UNIT_BYTES;
            while (end < after.length && (long) UNITS.get(before, end) != (long) UNITS.get(after, end)) {
                end += UNIT_BYTES;
            }
            out.putShort((short) start).putShort((short) (end - start - 1)).put(after, start, end - start);
            start = nextDifference(before, after, end);
        }
        out.putShort(countAt, (short) count);
    }

    private static int nextDifference(byte[] before, byte[] after, int from) {
        int found = Arrays.mismatch(before, from, before.length, after, from, after.length);
        return found < 0 ? after.length : from + found / UNIT_BYTES * UNIT_BYTES;
    }

    /** Reads a page's ranges, which follow its number and CRC, and copies them over {@code content}. */
    static void patch(ByteBuffer in, byte[] content) {
        for (int count = in.getShort() & 0xffff; count > 0; count--) {
            int offset = in.getShort() & 0xffff;
            in.get(content, offset, (in.getShort() & 0xffff) + 1);
        }
    }

    /** Returns the numbers of the pages in a chunk. */
    static List<Integer> pageNumbers(byte[] chunk, int pageBytes) {
        List<Integer> pages = new ArrayList<>();
        byte[] discarded = new byte[pageBytes];
        for (ByteBuffer in = ByteBuffer.wrap(chunk); in.hasRemaining(); patch(in, discarded)) {
            pages.add(in.getInt());
            in.getInt(); // the CRC
        }
        return pages;
    }
}
