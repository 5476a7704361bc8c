package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.table.HistoryRow;
import io.quorlite.internal.kvstore.table.Writer;
import io.quorlite.internal.storage.sqlite.DatabasePages;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Defragments the key-value database after compactions, in short steps between batches of log entries. Used only by the
 * apply thread.
 *
 * <p>SQLite merges a page with its neighbours only when it is two thirds empty, and new rows are appended at the end of
 * the table, so nothing fills the gaps. This class deletes and reinserts groups of adjacent rows, which packs them
 * densely. It then returns all free pages to the file system, including those that {@link Compaction} keeps for future
 * rows. A step never changes the table's content, so the work can stop after any step and resume there later.
 */
final class PageDefragmenter {
    /**
     * The maximum number of rows that one defragmentation step rewrites, so that a step occupies the apply thread for
     * only a millisecond or two.
     */
    static final int ROWS_MAX = 400;

    private static final int BYTES_MAX = 64 << 10;

    /**
     * The largest value, in bytes, whose row is moved by defragmentation. Larger values are stored in SQLite overflow
     * pages of their own.
     */
    private static final int VALUE_BYTES_MAX = 4 << 10;

    /**
     * The maximum number of groups of adjacent rows that defragmentation skips at once. Groups are skipped if rewriting
     * the previous group freed no page, because the rows that follow are then usually dense already.
     */
    private static final int SKIPPED_RUNS_MAX = 8;

    private static final int FREED_PAGES_MAX = 16;

    /** The approximate number of bytes that one defragmentation step writes. */
    static final long BYTES_WRITTEN = 2L * BYTES_MAX;

    private record Row(
            long revision, byte[] key, long createRevision, long version, long lease, long checksum, byte[] value) {
        int bytes() {
            return key.length + value.length;
        }
    }

    private final Writer writer;
    private final PreparedStatement next;
    private final PreparedStatement rowAtOffset;
    private final PreparedStatement delete;
    private final PreparedStatement insert;
    private long packedTo = Long.MIN_VALUE;
    private boolean rowsArePacked;
    private int skippedRuns;

    PageDefragmenter(Writer writer) throws SQLException {
        this.writer = writer;
        this.next = writer.connection()
                .prepareStatement("SELECT revision, key, create_revision, version, lease, checksum,"
                        + " CASE WHEN length(value) <= " + VALUE_BYTES_MAX + " THEN value END"
                        + " FROM history WHERE revision > ? ORDER BY revision LIMIT " + ROWS_MAX);
        this.rowAtOffset = writer.connection()
                .prepareStatement("SELECT revision FROM history WHERE revision > ? ORDER BY revision LIMIT 1 OFFSET ?");
        this.delete = writer.connection().prepareStatement("DELETE FROM history WHERE revision BETWEEN ? AND ?");
        this.insert = writer.connection()
                .prepareStatement("INSERT INTO history (" + HistoryRow.COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?)");
    }

    /**
     * Runs one short defragmentation step, in its own SQLite transaction.
     *
     * @param rows whether to repack rows, which needs space in the WAL; if false, only free pages are released
     * @return whether defragmentation is complete; the next call then starts from the beginning
     */
    boolean step(boolean rows) {
        try {
            if (rows && !rowsArePacked) {
                packRows();
                return false;
            }
            long free = writer.pages().free();
            if (free > 0) {
                writer.begin();
                writer.releasePages(DatabasePages.releasableAtOnce(Math.min(free, FREED_PAGES_MAX), free));
                writer.commit();
                return false;
            }
            packedTo = Long.MIN_VALUE;
            rowsArePacked = false;
            return true;
        } catch (SQLException e) {
            throw StorageException.of("defragmenting the database", e);
        }
    }

    private void packRows() throws SQLException {
        List<Row> run = nextRun();
        if (run.isEmpty()) {
            return;
        }
        writer.begin();
        long usedBefore = writer.pages().used();
        delete.setLong(1, run.get(0).revision);
        delete.setLong(2, run.get(run.size() - 1).revision);
        if (delete.executeUpdate() != run.size()) {
            throw HistoryRow.missing(run.get(0).revision);
        }
        for (Row row : run) {
            insert(row);
        }
        if (writer.pages().used() < usedBefore) {
            writer.shrunk();
            writer.commit();
            skippedRuns = 0;
        } else {
            writer.rollback(); // reinserting saved no page
            skippedRuns = Math.min(SKIPPED_RUNS_MAX, Math.max(1, skippedRuns * 2));
            skip(skippedRuns * run.size());
        }
    }

    private void skip(int rows) throws SQLException {
        rowAtOffset.setLong(1, packedTo);
        rowAtOffset.setInt(2, rows - 1);
        try (ResultSet row = rowAtOffset.executeQuery()) {
            if (row.next()) {
                packedTo = row.getLong(1);
            } else {
                rowsArePacked = true;
            }
        }
    }

    /**
     * Returns the next group of adjacent history rows to rewrite. The list is empty if the rows examined were all too
     * large to move, or at the end of the table.
     */
    private List<Row> nextRun() throws SQLException {
        List<Row> run = new ArrayList<>();
        int bytes = 0;
        next.setLong(1, packedTo);
        try (ResultSet rows = next.executeQuery()) {
            rowsArePacked = true;
            while (rows.next()) {
                rowsArePacked = false;
                byte[] value = rows.getBytes(7);
                if (value == null && !run.isEmpty()) {
                    break;
                }
                packedTo = rows.getLong(1);
                if (value == null) {
                    continue;
                }
                Row row = new Row(
                        packedTo,
                        rows.getBytes(2),
                        rows.getLong(3),
                        rows.getLong(4),
                        rows.getLong(5),
                        rows.getLong(6),
                        value);
                run.add(row);
                bytes += row.bytes();
                if (bytes >= BYTES_MAX) {
                    break;
                }
            }
        }
        return run;
    }

    private void insert(Row row) throws SQLException {
        insert.setLong(1, row.revision);
        insert.setBytes(2, row.key);
        insert.setLong(3, row.createRevision);
        insert.setLong(4, row.version);
        insert.setLong(5, row.lease);
        insert.setLong(6, row.checksum);
        insert.setBytes(7, row.value);
        insert.executeUpdate();
    }
}
