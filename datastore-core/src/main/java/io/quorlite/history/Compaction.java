package io.quorlite.history;

import io.quorlite.mvcc.Bytes;
import io.quorlite.sqlite.StorageException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the rows that compactions have superseded, in small slices between applied batches. Used only by the apply
 * thread.
 *
 * <p>A sweep has three phases. It collects superseded revisions from the index, a bounded number of keys at a time. It
 * deletes their rows in revision order, which empties whole pages instead of touching many. Then it returns free pages
 * to the file system. Progress is not persisted: after a restart the sweep starts over and finds only the remaining
 * rows.
 */
final class Compaction {
    /** The number of collected revisions at which a pass ends, to limit memory. A larger sweep takes several passes. */
    private static final int GATHERED_MAX = 200_000;

    /** Visiting a key in the index costs about a twentieth as much as deleting a row. */
    private static final int KEYS_PER_ROW = 20;

    /** The cost of moving one page toward the start of the file, in row deletions. */
    private static final int ROWS_PER_PAGE = 16;

    /** Free pages are kept for future rows, up to the page count divided by this number. */
    private static final int FREE_SHARE = 8;

    private static final int FREE_PAGES_MIN = 128;

    private enum Phase {
        IDLE,
        GATHER,
        DELETE,
        VACUUM
    }

    private final Writer writer;
    private final KeyIndex index;
    private final PreparedStatement neighbours;
    private final PreparedStatement delete;

    private Phase phase;
    private long target;
    private @Nullable Bytes gatheredTo;
    private long[] gathered = {};
    private int gatheredCount;
    private int deleted;

    Compaction(Writer writer, KeyIndex index) throws SQLException {
        this.writer = writer;
        this.index = index;
        this.neighbours = writer.connection()
                .prepareStatement(
                        "SELECT revision, checksum FROM history WHERE revision BETWEEN ? AND ? ORDER BY revision");
        this.delete = writer.connection().prepareStatement("DELETE FROM history WHERE revision BETWEEN ? AND ?");
        this.phase = Phase.IDLE;
    }

    /** Returns whether a sweep is in progress or due. */
    boolean isPending() {
        return phase != Phase.IDLE || writer.sweptRevision() < writer.compactRevision();
    }

    /**
     * Runs one slice of the sweep, in its own transaction.
     *
     * @param rowsMax the maximum number of rows to delete, or the equivalent amount of other work
     * @return whether the sweep is complete
     */
    boolean slice(int rowsMax) {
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
        if (isPending()) {
            target = writer.compactRevision();
            gatheredTo = null;
            phase = Phase.GATHER;
        }
    }

    private void gather(int rowsMax) {
        gatheredTo = index.compact(gatheredTo, rowsMax * KEYS_PER_ROW, target, this::gathered);
        if (gatheredTo == null || gatheredCount >= GATHERED_MAX) {
            Arrays.sort(gathered, 0, gatheredCount);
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
     * Deletes the next run of consecutive superseded rows with one statement. One statement per row would cost three
     * times as much.
     */
    private void deleteRun(int end) throws SQLException {
        long first = gathered[deleted];
        int next = deleted;
        neighbours.setLong(1, first);
        neighbours.setLong(2, gathered[end - 1]);
        try (ResultSet rows = neighbours.executeQuery()) {
            while (next < end && rows.next() && rows.getLong(1) == gathered[next]) {
                writer.removed(rows.getLong(2));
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
        long excess =
                writer.pages().free() - Math.max(FREE_PAGES_MIN, writer.pages().count() / FREE_SHARE);
        if (excess <= 0) {
            phase = Phase.IDLE;
            return;
        }
        writer.begin();
        writer.releasePages(Math.min(excess, Math.max(1, rowsMax / ROWS_PER_PAGE)));
        writer.commit();
    }
}
