package io.quorlite.internal.kvstore.saved;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongPredicate;

/**
 * A file of the packed revisions of the history rows that compactions delete, in the order of deletion. A compaction
 * appends revisions before it deletes their rows, so after a crash the deleted rows are a prefix of the file. A block
 * begins with the store's main revision at the time of writing. Not thread-safe.
 */
final class DeletionFile implements Closeable {
    /** "QLD1" in ASCII. */
    private static final int FORMAT = 0x514c4431;

    private static final int BLOCK_REVISIONS_MAX = 4_096;

    private final BlockFile file;
    private long count;

    DeletionFile(Path path) throws IOException {
        file = new BlockFile(path, FORMAT);
    }

    /** Appends the first {@code length} of the ascending {@code revisions}. */
    void append(long[] revisions, int length, long storeRevision) throws IOException {
        for (int from = 0; from < length; from += BLOCK_REVISIONS_MAX) {
            int to = Math.min(length, from + BLOCK_REVISIONS_MAX);
            ByteBuffer block = ByteBuffer.allocate(Long.BYTES + (to - from) * 2 * Varints.BYTES_MAX);
            block.putLong(storeRevision);
            for (int i = from; i < to; i++) {
                Varints.putRevision(block, revisions[i], i == from ? 0 : revisions[i - 1]);
            }
            file.append(block);
        }
        count += length;
    }

    /**
     * Returns the packed revisions of the rows that were really deleted, sorted, and removes all others from the file.
     * Call it once, before {@link #append}.
     *
     * @param storeRevision the database's main revision; a power loss has undone the deletions that began after it
     * @param exists queries the database for a row; called at most 32 times
     */
    long[] recover(long storeRevision, LongPredicate exists) throws IOException {
        long[] revisions = new long[0];
        int announced = 0;
        long offset = 0;
        for (ByteBuffer block; (block = file.read(offset)) != null && block.getLong() <= storeRevision; ) {
            if (revisions.length - announced < BLOCK_REVISIONS_MAX) {
                revisions = Arrays.copyOf(revisions, announced + announced / 2 + BLOCK_REVISIONS_MAX);
            }
            for (long packed = 0; block.hasRemaining(); announced++) {
                packed = Varints.getRevision(block, packed);
                revisions[announced] = packed;
            }
            offset = BlockFile.after(offset, block);
        }
        long[] deleted = Arrays.copyOf(revisions, firstExisting(revisions, announced, exists));
        Arrays.sort(deleted);
        if (deleted.length == announced) {
            file.truncate(offset);
            count = announced;
        } else {
            clear();
            append(deleted, deleted.length, storeRevision);
        }
        return deleted;
    }

    private static int firstExisting(long[] revisions, int length, LongPredicate exists) {
        int low = 0;
        int high = length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (exists.test(revisions[middle])) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the number of revisions in the file. */
    long count() {
        return count;
    }

    void clear() throws IOException {
        file.truncate(0);
        count = 0;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
