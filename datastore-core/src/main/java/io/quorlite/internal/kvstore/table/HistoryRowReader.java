package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows of the history on one connection and verifies each. Not thread-safe; its statements close with the
 * connection.
 */
public final class HistoryRowReader implements HistoryRows {
    /**
     * The number of value bytes after which a multi-row query stops reading. The caller then fetches the remaining rows
     * one by one.
     */
    private static final long FETCH_BYTES_MAX = 1 << 20;

    /**
     * The maximum number of rows that one query fetches. Batching saves the per-query overhead, and the limit bounds
     * memory if values are large.
     */
    static final int FETCH_MAX = 32;

    private static final String BY_REVISION =
            "SELECT create_revision, version, lease, checksum, value, revision FROM history WHERE revision ";

    private final Runnable beforeQuery;
    private final PreparedStatement byRevision;
    private final PreparedStatement byRevisions;
    private final PreparedStatement between;
    private final Checksum checksum = new Checksum();

    public HistoryRowReader(Connection connection) throws SQLException {
        this(connection, () -> {});
    }

    HistoryRowReader(Connection connection, Runnable beforeQuery) throws SQLException {
        this.beforeQuery = beforeQuery;
        byRevision = connection.prepareStatement(BY_REVISION + "= ?");
        byRevisions = connection.prepareStatement(BY_REVISION + "IN (?" + ", ?".repeat(FETCH_MAX - 1) + ")");
        between = connection.prepareStatement(
                "SELECT " + HistoryRow.COLUMNS + " FROM history WHERE revision BETWEEN ? AND ? ORDER BY revision");
    }

    /**
     * Reads one row. The key column is not read: the checksum covers it, and so proves that the row belongs to
     * {@code key}.
     */
    @Override
    public @Nullable KeyValue row(Bytes key, long packed, boolean withValue) {
        beforeQuery.run();
        try {
            byRevision.setLong(1, packed);
            try (ResultSet row = byRevision.executeQuery()) {
                return row.next() ? row(row, key, packed, withValue) : null;
            }
        } catch (SQLException e) {
            throw StorageException.of("reading a row of the history", e);
        }
    }

    @Override
    public void rows(List<Location> wanted, boolean withValues, @Nullable KeyValue[] found) {
        Arrays.fill(found, null);
        beforeQuery.run();
        try {
            for (int i = 0; i < FETCH_MAX; i++) {
                // Pad the parameters with the last revision; IN returns a repeated row only once.
                byRevisions.setLong(
                        i + 1, wanted.get(Math.min(i, wanted.size() - 1)).packed());
            }
            try (ResultSet row = byRevisions.executeQuery()) {
                long bytes = 0;
                while (bytes < FETCH_BYTES_MAX && row.next()) {
                    int at = indexOf(row.getLong(6), wanted);
                    Location location = wanted.get(at);
                    KeyValue kv = row(row, location.key(), location.packed(), withValues);
                    found[at] = kv;
                    bytes += kv.valueLength();
                }
            }
        } catch (SQLException e) {
            throw StorageException.of("reading rows of the history", e);
        }
    }

    private static int indexOf(long packed, List<Location> wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            if (wanted.get(i).packed() == packed) {
                return i;
            }
        }
        throw HistoryRow.failed(packed, null); // corruption: SQLite returned a row that was not requested
    }

    private KeyValue row(ResultSet row, Bytes key, long packed, boolean withValue) throws SQLException {
        KeyValue head =
                new KeyValue(key, Bytes.EMPTY, row.getLong(1), Revision.mainOf(packed), row.getLong(2), row.getLong(3));
        long stored = row.getLong(4);
        if (!checksum.headMatches(stored, packed, head)) {
            throw HistoryRow.failed(packed, key);
        }
        return withValue ? HistoryRow.verified(head, HistoryRow.bytes(row, 5), stored, packed, checksum) : head;
    }

    @Override
    public void history(long from, long to, HistoryVisitor visitor) {
        beforeQuery.run();
        try {
            between.setLong(1, from);
            between.setLong(2, to);
            try (ResultSet cursor = between.executeQuery()) {
                while (cursor.next()) {
                    if (!visitor.row(HistoryRow.of(cursor, checksum))) {
                        return;
                    }
                }
            }
        } catch (SQLException e) {
            throw StorageException.of("scanning the history", e);
        }
    }

    /**
     * Identifies a history row to fetch: its key and its packed (main and sub) revision, as found in the in-memory key
     * index.
     */
    record Location(Bytes key, long packed) {}

    /** Receives rows in revision order. */
    @FunctionalInterface
    public interface HistoryVisitor {
        /** Visits a row and returns whether to continue. */
        boolean row(HistoryRow row);
    }
}
