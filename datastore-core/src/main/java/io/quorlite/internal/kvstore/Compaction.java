package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.kvstore.table.HistoryRow;
import io.quorlite.internal.kvstore.table.Writer;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Physically deletes the history rows that MVCC compaction has made obsolete. This work, called a sweep, is done in
 * short steps between batches of log entries. Used only by the apply thread.
 *
 * <p>A sweep has three phases. It collects obsolete revisions from the key index, a bounded number of keys at a time.
 * It deletes their rows in revision order, which empties whole pages instead of touching many. Then it returns free
 * pages to the file system. Progress is not persisted: after a restart the sweep starts over and finds only the
 * remaining rows. Between two sweeps, the saved index (the key index's on-disk cache) is rewritten if it lists many
 * deleted rows. An obsolete version is subtracted from its key prefix's space usage in the first phase, before its row
 * is deleted.
 */
final class Compaction {
    /**
     * The number of obsolete revisions to collect in memory before their rows are deleted. If there are more,
     * collecting and deleting alternate.
     */
    private static final int GATHERED_MAX = 200_000;

    /**
     * The number of keys that a compaction step may visit in the in-memory index for each row that it is allowed to
     * delete. Both take about the same time.
     */
    private static final int KEYS_PER_ROW = 20;

    /**
     * The number of row deletions that take about as long as releasing one free SQLite page by incremental vacuum.
     * Converts a step's row limit into a page limit.
     */
    private static final int ROWS_PER_PAGE = 16;

    /**
     * After a compaction, up to 1/{@code FREE_PAGES_DIVISOR} of the database's pages stay free for future rows instead
     * of being returned to the file system.
     */
    private static final int FREE_PAGES_DIVISOR = 8;

    private static final int FREE_PAGES_MIN = 128;

    private enum Phase {
        IDLE,
        GATHER,
        DELETE,
        VACUUM
    }

    /** A callback for each row that a sweep deletes. */
    interface DeletedRows {
        void deleted(long packed, long checksum);
    }

    private final Writer writer;
    private final KeyIndex index;
    private final SavedIndex savedIndex;
    private final DeletedRows deletedRows;
    private final PreparedStatement neighbours;
    private final PreparedStatement delete;

    private Phase phase;
    private long target;
    private @Nullable Bytes gatheredTo;
    private long[] gathered = {};
    private int gatheredCount;
    private int deleted;

    Compaction(Writer writer, KeyIndex index, SavedIndex savedIndex, DeletedRows deletedRows) throws SQLException {
        this.writer = writer;
        this.index = index;
        this.savedIndex = savedIndex;
        this.deletedRows = deletedRows;
        this.neighbours = writer.connection()
                .prepareStatement(
                        "SELECT revision, checksum FROM history WHERE revision BETWEEN ? AND ? ORDER BY revision");
        this.delete = writer.connection().prepareStatement("DELETE FROM history WHERE revision BETWEEN ? AND ?");
        this.phase = Phase.IDLE;
    }

    /**
     * Returns whether a compaction still has to delete rows, release free pages or rewrite the key index's on-disk
     * cache.
     */
    boolean isPending() {
        return phase != Phase.IDLE || writer.sweptRevision() < writer.compactRevision() || savedIndex.isRewriteDue();
    }

    /** Returns whether the next step writes to the database. */
    boolean writesNext() {
        return phase == Phase.DELETE || phase == Phase.VACUUM;
    }

    /**
     * Runs one short step of deleting compacted rows and releasing free pages, in its own SQLite transaction.
     *
     * @param rowsMax the maximum number of rows to delete, or the equivalent amount of other work
     * @return whether no such work remains
     */
    boolean step(int rowsMax) {
        try {
            switch (phase) {
                case IDLE -> startRound();
                case GATHER -> gather(rowsMax);
                case DELETE -> delete(rowsMax);
                case VACUUM -> vacuum(rowsMax);
            }
        } catch (SQLException e) {
            throw StorageException.of("compacting", e);
        }
        return !isPending();
    }

    private void startRound() {
        if (savedIndex.isRewriteDue()) {
            savedIndex.rewriteStep(index, writer.size().inUseBytes());
        } else if (isPending()) {
            target = writer.compactRevision();
            gatheredTo = null;
            phase = Phase.GATHER;
        }
    }

    private void gather(int rowsMax) {
        gatheredTo = index.compact(gatheredTo, rowsMax * KEYS_PER_ROW, target, this::gathered);
        if (gatheredTo == null || gatheredCount >= GATHERED_MAX) {
            Arrays.sort(gathered, 0, gatheredCount);
            savedIndex.deleting(gathered, gatheredCount, writer.meta().revision());
            phase = Phase.DELETE;
        }
    }

    private void gathered(long packed) {
        if (gatheredCount == gathered.length) {
            gathered = Arrays.copyOf(gathered, Math.max(1024, gatheredCount * 2));
        }
        gathered[gatheredCount++] = packed;
    }

    private void delete(int rowsMax) throws SQLException {
        writer.begin();
        int end = (int) Math.min(gatheredCount, (long) deleted + rowsMax);
        while (deleted < end) {
            deleteRun(end);
        }
        if (deleted == gatheredCount) {
            endPass();
        }
        writer.commit();
    }

    /**
     * Deletes the next obsolete rows that are adjacent in the history table, with one range DELETE. One statement per
     * row would cost three times as much.
     */
    private void deleteRun(int end) throws SQLException {
        long first = gathered[deleted];
        int next = deleted;
        neighbours.setLong(1, first);
        neighbours.setLong(2, gathered[end - 1]);
        try (ResultSet rows = neighbours.executeQuery()) {
            while (next < end && rows.next() && rows.getLong(1) == gathered[next]) {
                long checksum = rows.getLong(2);
                writer.removed(checksum);
                deletedRows.deleted(gathered[next], checksum);
                next++;
            }
        }
        if (next == deleted) {
            throw HistoryRow.missing(first);
        }
        delete.setLong(1, first);
        delete.setLong(2, gathered[next - 1]);
        delete.executeUpdate();
        writer.shrunk();
        deleted = next;
    }

    private void endPass() {
        gathered = new long[0];
        gatheredCount = 0;
        deleted = 0;
        if (gatheredTo != null) {
            phase = Phase.GATHER;
            return;
        }
        writer.sweptRevision(target);
        phase = Phase.VACUUM;
    }

    private void vacuum(int rowsMax) throws SQLException {
        long free = writer.pages().free();
        long excess = free - Math.max(FREE_PAGES_MIN, writer.pages().count() / FREE_PAGES_DIVISOR);
        // Releasing gigabytes of free pages takes minutes, so stop if a newer compaction has rows to delete. That
        // compaction then releases the remaining pages.
        if (excess <= 0 || writer.sweptRevision() < writer.compactRevision()) {
            phase = Phase.IDLE;
            return;
        }
        writer.begin();
        writer.releasePages(DatabasePages.releasableAtOnce(Math.min(excess, rowsMax / ROWS_PER_PAGE), free));
        writer.commit();
    }
}
