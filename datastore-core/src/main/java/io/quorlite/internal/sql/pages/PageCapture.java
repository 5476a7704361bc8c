package io.quorlite.internal.sql.pages;

import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the differences between a database's committed pages and a newer version, in chunks of limited size. Valid
 * only until the next write to the database's WAL. Not thread-safe.
 */
public final class PageCapture {
    /**
     * The size, in bytes, at which a chunk of changed pages is ended. A large SQL transaction thus delays a key-value
     * entry in the Raft log by at most one chunk.
     */
    public static final int CHUNK_BYTES = 512 << 10;

    /** An iterator over the pages of the old version that may have changed. */
    interface Candidates {
        /** Returns the next page number, or 0 if none is left. Returns no page twice. */
        int next() throws IOException;
    }

    private final PageImage before;
    private final PageChecksums checksums;
    private final PageImage after;
    private final Candidates candidates;
    private final int keptPages; // the number of pages that both versions have
    private final byte[] oldContent;
    private final byte[] newContent;
    private long sum;
    private int lastAdded;
    private int nextPage;
    private boolean changesSchema;

    /**
     * Starts a capture.
     *
     * @param checksums the checksums of {@code before}; empty if the chunks must not depend on the old version
     */
    PageCapture(PageImage before, PageChecksums checksums, PageImage after, Candidates candidates, int pageBytes)
            throws IOException {
        this.before = before;
        this.checksums = checksums;
        this.after = after;
        this.candidates = candidates;
        this.keptPages = Math.min(checksums.pageCount(), after.pageCount());
        this.lastAdded = keptPages;
        this.oldContent = new byte[pageBytes];
        this.newContent = new byte[pageBytes];
        this.sum = checksums.checksum();
        for (int page = checksums.pageCount(); page > keptPages; page--) {
            sum -= PageChecksums.term(page, checksums.crcOf(page));
        }
        advance();
    }

    private void advance() throws IOException {
        do {
            nextPage = keptPages == 0 ? 0 : candidates.next();
        } while (nextPage > keptPages);
        if (nextPage == 0 && lastAdded < after.pageCount()) {
            nextPage = ++lastAdded;
        }
    }

    /** Returns whether the chunk that {@link #nextChunk} returned last was the final one. */
    public boolean isDone() {
        return nextPage == 0;
    }

    /**
     * Returns the next chunk of {@link PageDelta}s. The first chunk may be empty.
     *
     * @throws CorruptDatabaseException if a page was corrupt before it changed. Replicating the change would spread the
     *     corruption
     */
    public byte[] nextChunk() throws IOException {
        int pageBytesMax = PageDelta.bytesMax(newContent.length);
        ByteBuffer out = ByteBuffer.allocate(2 * pageBytesMax);
        while (nextPage != 0 && out.position() < CHUNK_BYTES) {
            if (out.remaining() < pageBytesMax) {
                out = ByteBuffer.allocate(Math.min(4 * out.capacity(), CHUNK_BYTES + pageBytesMax))
                        .put(out.flip());
            }
            encode(nextPage, out);
            advance();
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private void encode(int page, ByteBuffer out) throws IOException {
        after.readUnstamped(page, newContent);
        if (page <= keptPages) {
            before.readUnstamped(page, oldContent);
            if (PageChecksums.crc(oldContent) != checksums.crcOf(page)) {
                throw new CorruptDatabaseException("page " + page + " of the database fails its checksum");
            }
            if (Arrays.equals(oldContent, newContent)) {
                return;
            }
            sum -= PageChecksums.term(page, checksums.crcOf(page));
        } else {
            Arrays.fill(oldContent, (byte) 0);
        }
        changesSchema |=
                page == 1 && DatabaseHeader.schemaCookie(oldContent) != DatabaseHeader.schemaCookie(newContent);
        int crc = PageChecksums.crc(newContent);
        sum += PageChecksums.term(page, crc);
        PageDelta.encode(out, page, crc, oldContent, newContent);
    }

    /** Returns the size of the new version in pages. */
    public int pageCount() {
        return after.pageCount();
    }

    /** Returns the database checksum of the new version. Valid after the final chunk. */
    public long checksum() {
        return PageChecksums.checksum(sum);
    }

    /** Returns whether the new version has a different schema. Valid after the final chunk. */
    public boolean changesSchema() {
        return changesSchema;
    }
}
