package io.quorlite.internal.kvstore.saved;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.table.HeadScan;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.sqlite.SQLiteConnection;

/**
 * Keeps the saved index of a key-value database: a {@link HeadFile} of the rows that were written, and a
 * {@link DeletionFile} of the rows that compactions deleted.
 *
 * <p>The files are a cache. They are never synced, and after an I/O error they are deleted while the member continues.
 * They may be stale or belong to another database, so the caller of {@link #replay} must verify the result against the
 * database's totals. Not thread-safe; only the store's writer uses it.
 */
public final class SavedIndex {
    /**
     * The database size (bytes in use) at or above which the key index is saved to disk. Scanning a smaller database
     * takes no noticeable time.
     */
    public static final long DATABASE_BYTES_MIN = 8L << 20;

    /**
     * The free disk space below which the saved index is not built or rewritten as a whole. It is twice the free space
     * at which a member rejects writes.
     */
    private static final long FREE_BYTES_MIN = 128L << 20;

    /**
     * The file of heads (history rows without their values) is rewritten after 1/{@code REWRITE_DIVISOR} of the rows
     * that it lists were deleted.
     */
    private static final int REWRITE_DIVISOR = 3;

    private static final String HEADS = ".keys";
    private static final String DELETIONS = ".keys-deleted";
    private static final String REWRITTEN = ".keys-new";

    private static final Logger log = Loggers.getLogger(SavedIndex.class);

    private final Path database;
    private final long databaseBytesMin;
    private @Nullable HeadFile heads; // null if there is no saved index; deletions is then null too
    private @Nullable DeletionFile deletions;
    private long headCount;
    private boolean failed;

    private @Nullable HeadFile rewritten;
    private long rewrittenOffset; // bytes of the old index file that the rewrite has read
    private long rewrittenCount;

    public SavedIndex(Path database) {
        this(database, DATABASE_BYTES_MIN);
    }

    /** @param databaseBytesMin see {@link #DATABASE_BYTES_MIN} */
    public SavedIndex(Path database, long databaseBytesMin) {
        this.database = database;
        this.databaseBytesMin = databaseBytesMin;
    }

    /** Returns whether a saved index exists, intact or not. */
    public boolean exists() {
        return Files.exists(path(HEADS));
    }

    /**
     * Visits the heads of the database's rows (all columns except the value) in revision order. Scans the database for
     * the rows that the saved index lacks, and saves their heads. Call it first, or after {@link #discard}.
     *
     * @param revision the database's main revision
     * @param databaseBytes the database's bytes in use
     * @throws UncheckedIOException if the saved index cannot be read
     */
    public void replay(SQLiteConnection connection, long revision, long databaseBytes, HeadScan.Visitor rows) {
        if (databaseBytes < databaseBytesMin || !exists()) {
            discard();
        }
        long next = Long.MIN_VALUE;
        if (!failed && exists()) {
            try {
                next = replaySaved(connection, revision, rows);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        HeadScan.visit(
                connection,
                next,
                Long.MAX_VALUE,
                (packed, key, createRevision, version, lease, valueLength, checksum) -> {
                    rows.head(packed, key, createRevision, version, lease, valueLength, checksum);
                    scanned(databaseBytes, packed, key, createRevision, version, lease, valueLength, checksum);
                });
    }

    /** Returns the lowest packed revision that the saved index does not cover. */
    private long replaySaved(SQLiteConnection connection, long revision, HeadScan.Visitor rows) throws IOException {
        Files.deleteIfExists(path(REWRITTEN));
        HeadFile file = new HeadFile(path(HEADS));
        heads = file;
        deletions = new DeletionFile(path(DELETIONS));
        HeadReplay replay = new HeadReplay(
                connection, deletions.recover(revision, packed -> HeadScan.exists(connection, packed)), rows);
        long offset = 0;
        for (long next; (next = file.visit(offset, Revision.lastOf(revision), replay)) != offset; ) {
            offset = next;
        }
        file.truncate(offset);
        headCount = replay.heads();
        return replay.next();
    }

    /**
     * Adds a row that a database scan has read to the saved index, like {@link #written}. A scan adds rows quickly, so
     * this method also checks the free disk space, and deletes the saved index if space is low.
     */
    public void scanned(
            long databaseBytes,
            long packed,
            Bytes key,
            long createRevision,
            long version,
            long lease,
            int valueLength,
            long checksum) {
        long before = heads == null ? 0 : heads.length();
        written(databaseBytes, packed, key, createRevision, version, lease, valueLength, checksum);
        if (heads != null && heads.length() != before) {
            try {
                requireFreeSpace();
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    /**
     * Adds the newest history row, without its value, to the saved index. The row need not be committed yet.
     *
     * @param databaseBytes the database's bytes in use
     */
    public void written(
            long databaseBytes,
            long packed,
            Bytes key,
            long createRevision,
            long version,
            long lease,
            int valueLength,
            long checksum) {
        try {
            if (heads == null) {
                if (failed || databaseBytes < databaseBytesMin) {
                    return;
                }
                heads = new HeadFile(path(HEADS));
                deletions = new DeletionFile(path(DELETIONS));
            }
            heads.append(packed, key, createRevision, version, lease, valueLength, checksum);
            headCount++;
        } catch (IOException e) {
            fail(e);
        }
    }

    /**
     * Saves the first {@code count} of the ascending packed {@code revisions}, whose rows a compaction is about to
     * delete in this order.
     *
     * @param storeRevision the store's main revision, which must be committed
     */
    public void deleting(long[] revisions, int count, long storeRevision) {
        try {
            if (deletions != null) {
                deletions.append(revisions, count, storeRevision);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Returns whether the saved index lists so many deleted rows that {@link #rewriteStep} should run. */
    public boolean isRewriteDue() {
        return rewritten != null || (deletions != null && deletions.count() * REWRITE_DIVISOR > headCount);
    }

    /**
     * Copies one block of the saved index to a new file, omitting deleted rows. The last step replaces the old file. No
     * compaction may be in progress from the first step to the last, so that {@code index} has exactly the database's
     * rows.
     *
     * @param databaseBytes the database's bytes in use
     */
    public void rewriteStep(KeyIndex index, long databaseBytes) {
        if (heads == null || deletions == null || databaseBytes < databaseBytesMin) {
            discard();
            return;
        }
        try {
            requireFreeSpace();
            if (rewritten == null) {
                rewritten = new HeadFile(path(REWRITTEN));
                rewrittenOffset = 0;
                rewrittenCount = 0;
            }
            copyBlock(heads, rewritten, index);
            if (rewrittenOffset == heads.length()) {
                heads.flush();
                copyBlock(heads, rewritten, index);
                rewritten.flush();
                heads.close();
                // A crash between the move and clearing the deletion file is harmless: the new file contains none of
                // the rows that the deletion file lists.
                Files.move(path(REWRITTEN), path(HEADS), StandardCopyOption.ATOMIC_MOVE);
                deletions.clear();
                heads = rewritten;
                headCount = rewrittenCount;
                rewritten = null;
            }
        } catch (IOException | UncheckedIOException e) {
            fail(e);
        }
    }

    private void copyBlock(HeadFile from, HeadFile to, KeyIndex index) throws IOException {
        long offset = rewrittenOffset;
        rewrittenOffset =
                from.visit(offset, Long.MAX_VALUE, (packed, key, createRevision, version, lease, valueLength, sum) -> {
                    if (Math.abs(index.floor(key, packed)) == packed) {
                        try {
                            to.append(packed, key, createRevision, version, lease, valueLength, sum);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                        rewrittenCount++;
                    }
                });
        if (rewrittenOffset == offset && offset != from.length()) {
            throw new IOException("the block at offset " + offset + " is corrupt");
        }
    }

    private void requireFreeSpace() throws IOException {
        long free = database.toFile().getUsableSpace();
        if (free < FREE_BYTES_MIN) {
            throw new IOException("the disk has " + (free >> 20) + " MiB free, less than " + (FREE_BYTES_MIN >> 20));
        }
    }

    private void fail(Exception cause) {
        if (!failed) {
            failed = true;
            log.warn(
                    "cannot save the key index in {}: {}. No data is lost, but the next start reads the whole database",
                    path(HEADS),
                    cause.getMessage());
            discard();
        }
    }

    /**
     * Moves this saved index so that it belongs to the database file {@code target}. The index must be closed, and must
     * be that of a database copy from which no row was deleted.
     */
    public void moveTo(Path target) {
        try {
            if (exists()) {
                Files.move(path(HEADS), DatabaseFiles.sibling(target, HEADS), StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Deletes the saved index. */
    public void discard() {
        abandon();
        try {
            for (String suffix : List.of(HEADS, DELETIONS, REWRITTEN)) {
                Files.deleteIfExists(path(suffix));
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Writes the buffered rows to the saved index and closes its files. */
    public void close() {
        try {
            if (heads != null) {
                heads.flush();
            }
        } catch (IOException e) {
            fail(e);
        }
        abandon();
    }

    /** Closes the files and writes nothing more. */
    public void abandon() {
        release(heads);
        release(deletions);
        release(rewritten);
        heads = null;
        deletions = null;
        rewritten = null;
        headCount = 0;
    }

    private static void release(@Nullable Closeable file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            log.debug("cannot close a file of the saved index", e);
        }
    }

    private Path path(String suffix) {
        return DatabaseFiles.sibling(database, suffix);
    }

    /**
     * Visits the heads in the intact blocks at the start of the file, including those of deleted rows. Changes nothing.
     */
    public void visitUnverified(HeadScan.Visitor visitor) throws IOException {
        if (Files.exists(path(HEADS))) {
            try (HeadFile file = new HeadFile(path(HEADS))) {
                long offset = 0;
                for (long next = file.visit(0, Long.MAX_VALUE, visitor);
                        next > offset;
                        next = file.visit(offset, Long.MAX_VALUE, visitor)) {
                    offset = next;
                }
            }
        }
    }
}
