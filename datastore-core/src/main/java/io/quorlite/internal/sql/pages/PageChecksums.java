package io.quorlite.internal.sql.pages;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.sql.common.SeededRandom;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * The CRC-32C of each page of a database, and the <i>database checksum</i>: a 48-bit sum over all pages that can be
 * updated page by page. Takes four bytes of heap for each page. Building the table reads the whole database, so its
 * owner keeps it while the file is closed. Not thread-safe.
 */
public final class PageChecksums {
    private static final long MASK = (1L << 48) - 1;

    /** Held to build the table or to scrub, because the leader's first write and the scrub run on different threads. */
    final ReentrantLock building = new ReentrantLock();

    private int[] crcs = {};
    private int pageCount;
    private long sum;

    static int crc(byte[] page) {
        CRC32C crc = new CRC32C();
        crc.update(page);
        return (int) crc.getValue();
    }

    /** Returns the amount that a page adds to the database checksum. */
    static long term(int page, int crc) {
        return SeededRandom.mixed((long) page << Integer.SIZE | Integer.toUnsignedLong(crc));
    }

    /** Reduces a sum of {@link #term}s to a database checksum. */
    static long checksum(long sum) {
        return sum & MASK;
    }

    long checksum() {
        return checksum(sum);
    }

    int pageCount() {
        return pageCount;
    }

    int crcOf(int page) {
        return crcs[page - 1];
    }

    void set(int page, int crc) {
        sum += term(page, crc) - term(page, crcs[page - 1]);
        crcs[page - 1] = crc;
    }

    /** Changes the number of pages. Added pages have the CRC 0 until they are set. */
    void resize(int newCount) {
        for (int page = pageCount; page > newCount; page--) {
            sum -= term(page, crcs[page - 1]);
            crcs[page - 1] = 0;
        }
        if (newCount > crcs.length || newCount < crcs.length / 2) {
            crcs = Arrays.copyOf(crcs, newCount + newCount / 8);
        }
        for (int page = pageCount + 1; page <= newCount; page++) {
            sum += term(page, 0);
        }
        pageCount = newCount;
    }

    /**
     * Verifies a database file that is not open and has no WAL against the checksum stamped into it.
     *
     * @param step called after each page, for example to throttle
     * @throws CorruptDatabaseException if the checksum differs
     */
    public static void verify(Path file, long expected, Runnable step) throws IOException {
        requireEqual(ofFile(file, step), expected);
    }

    /** Returns the database checksum of a file that is not open and has no WAL. */
    static long ofFile(Path file, Runnable step) throws IOException {
        try (FileImage image = FileImage.open(file, DatabaseCopies.length(file))) {
            return ofPages(image, image.pageBytes(), step);
        }
    }

    /** Returns the result of {@link PageStore#computeChecksum} for a file that is not open and has no WAL. */
    public static long ofBase(Path file) throws IOException {
        try (FileImage image = FileImage.open(file, DatabaseCopies.length(file))) {
            return ofPages(new BaseImage(image), image.pageBytes(), () -> {});
        }
    }

    static long ofPages(PageImage image, int pageBytes, Runnable step) throws IOException {
        byte[] content = new byte[pageBytes];
        long sum = 0;
        for (int page = 1; page <= image.pageCount(); page++) {
            image.readUnstamped(page, content);
            sum += term(page, crc(content));
            step.run();
        }
        return checksum(sum);
    }

    /** Throws {@link CorruptDatabaseException} unless a version of a closed database has the expected checksum. */
    public static void verify(DatabaseImage image, long expected) throws IOException {
        requireEqual(of(image).checksum(), expected);
    }

    static PageChecksums of(DatabaseImage image) throws IOException {
        PageChecksums checksums = new PageChecksums();
        checksums.resize(image.pageCount());
        for (int page = 1; page <= image.pageCount(); page++) {
            byte[] content = image.page(page);
            if (page == 1) {
                DatabaseHeader.clearStamp(content);
            }
            checksums.set(page, crc(content));
        }
        return checksums;
    }

    /** Returns whether this table has the CRCs of a database with this position and size. */
    boolean describes(CommitGroupPosition position, int pages) {
        return checksum() == position.hash() && pageCount == pages;
    }

    /** Throws {@link CorruptDatabaseException} if two database checksums differ. */
    public static void requireEqual(long found, long expected) {
        if (found != expected) {
            throw new CorruptDatabaseException("the database's pages have the checksum " + Long.toHexString(found)
                    + ", but should have " + Long.toHexString(expected));
        }
    }
}
