package io.quorlite.internal.sql.pages;

import io.quorlite.internal.sql.common.CommitGroupPosition;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One pass that verifies a database's pages in slices, between which commit groups may be applied. Applying a group
 * builds the table of page CRCs. So either that table verifies each page, or the database is unchanged and the sum over
 * the pass verifies all pages. Not thread-safe; a slice must not overlap the application of a group.
 */
public final class PageScrub {
    private @Nullable CommitGroupPosition begunAt;
    private int next = 1;
    private long sum;

    /**
     * Verifies the next pages, and returns whether the pass is complete. A file without a stamp has no checksum.
     *
     * @throws CorruptDatabaseException if a page is corrupt
     */
    public boolean slice(PageImage image, int pageBytes, PageChecksums known, long bytesMax) throws IOException {
        byte[] content = new byte[pageBytes];
        image.read(1, content);
        CommitGroupPosition position = DatabaseHeader.position(content);
        if (position == null) {
            return true;
        }
        begunAt = next == 1 ? position : begunAt;
        if (!known.building.tryLock()) {
            return false; // waiting would delay the reads that follow this slice
        }
        try {
            boolean hasCrcs = known.describes(position, image.pageCount());
            for (long bytes = 0; next <= image.pageCount() && bytes < bytesMax; next++, bytes += pageBytes) {
                image.readUnstamped(next, content);
                int crc = PageChecksums.crc(content);
                if (hasCrcs && crc != known.crcOf(next)) {
                    throw new CorruptDatabaseException("page " + next + " fails its checksum");
                }
                sum += PageChecksums.term(next, crc);
            }
        } finally {
            known.building.unlock();
        }
        boolean complete = next > image.pageCount();
        if (complete && position.equals(begunAt)) {
            PageChecksums.requireEqual(PageChecksums.checksum(sum), position.hash());
        }
        return complete;
    }
}
