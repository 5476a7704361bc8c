package io.quorlite.internal.sql.pages;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Finds a single flipped bit in a database from its checksum. A CRC is linear, so flipping a bit changes a page's CRC
 * by a value that depends only on the bit's position. Stateless.
 */
public final class FlippedBit {
    /**
     * The largest database that is searched. Other corruption then matches the 48-bit checksum with a probability of 3
     * in 100,000.
     */
    private static final long BYTES_MAX = 1L << 30;

    private FlippedBit() {}

    /** Corrects {@code copy}, a copy of {@code image}, if flipping one bit makes its pages match its stamp. */
    public static void correct(DatabaseImage image, Path copy) throws IOException {
        long bit = (long) image.pageCount() * image.pageBytes() > BYTES_MAX ? -1 : find(image);
        if (bit >= 0) {
            try (PositionalFile file = PositionalFile.openForWriting(copy)) {
                byte[] stored = new byte[1];
                file.read(bit / Byte.SIZE, stored, 1);
                flip(stored, (int) (bit % Byte.SIZE));
                file.write(bit / Byte.SIZE, stored, 1);
            }
        }
    }

    private static long find(DatabaseImage image) throws IOException {
        byte[] first = image.page(1);
        CommitGroupPosition stamp = stampOf(first);
        if (stamp == null) {
            return findInStamp(first);
        }
        PageChecksums found = PageChecksums.of(image);
        if (found.checksum() == stamp.hash()) {
            return -1;
        }
        int[] changes = crcChanges(image.pageBytes());
        for (int page = 1; page <= image.pageCount(); page++) {
            int crc = found.crcOf(page);
            long others = found.checksum() - PageChecksums.term(page, crc);
            for (int bit = 0; bit < changes.length; bit++) {
                if (PageChecksums.checksum(others + PageChecksums.term(page, crc ^ changes[bit])) == stamp.hash()) {
                    return (page - 1L) * changes.length + bit;
                }
            }
        }
        return -1;
    }

    private static int findInStamp(byte[] header) {
        for (int bit = 0; bit < DatabaseHeader.BYTES * Byte.SIZE; bit++) {
            flip(header, bit);
            if (stampOf(header) != null) {
                return bit;
            }
            flip(header, bit);
        }
        return -1;
    }

    /** Returns the stamp in a database's first page, or null if the stamp is missing or corrupt. */
    public static @Nullable CommitGroupPosition stampOf(byte[] header) {
        try {
            return DatabaseHeader.position(header);
        } catch (CorruptDatabaseException e) {
            return null;
        }
    }

    private static int[] crcChanges(int pageBytes) {
        byte[] page = new byte[pageBytes];
        int ofZeros = PageChecksums.crc(page);
        int[] changes = new int[pageBytes * Byte.SIZE];
        for (int bit = 0; bit < changes.length; bit++) {
            flip(page, bit);
            changes[bit] = PageChecksums.crc(page) ^ ofZeros;
            flip(page, bit);
        }
        return changes;
    }

    private static void flip(byte[] bytes, int bit) {
        bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    }
}
