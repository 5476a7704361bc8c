package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.table.HistoryHash;
import io.quorlite.internal.kvstore.table.HistoryHasher;
import io.quorlite.internal.kvstore.table.HistoryRow;
import io.quorlite.internal.kvstore.table.HistoryRowReader;
import io.quorlite.internal.kvstore.table.MetaTable;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.storage.sqlite.SqliteDatabase;
import io.quorlite.internal.storage.sqlite.StorageException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Counts the keys and hashes the history of a key-value database file that no store has open, such as a backup. Finds
 * each key's newest row with SQL, which sorts on disk, because an in-memory key index would compete for heap with the
 * running store. Stateless.
 */
final class NewestRows {
    private static final String KEYS = "SELECT count(*) FROM (SELECT max(revision), create_revision AS created"
            + " FROM history GROUP BY key) WHERE created <> 0";

    private static final String UP_TO = "SELECT max(revision) FROM history WHERE revision <= ? GROUP BY key ORDER BY 1";

    private NewestRows() {}

    /** Returns the number of keys that exist at the newest revision. */
    static long keys(Connection connection) throws SQLException {
        return SqliteDatabase.queryLong(connection, KEYS);
    }

    static HistoryHash hash(Connection connection) throws SQLException {
        PositionRow meta = MetaTable.read(connection);
        long compacted = meta.compactRevision();
        if (meta.sweptRevision() >= compacted) { // no superseded rows remain
            return hash(connection, meta, row -> true);
        }
        try (PreparedStatement query = connection.prepareStatement(UP_TO)) {
            query.setLong(1, KeyIndex.limitOf(compacted));
            try (ResultSet newest = query.executeQuery()) {
                return hash(connection, meta, new InOrder(newest));
            }
        }
    }

    private static HistoryHash hash(Connection connection, PositionRow meta, HistoryHasher.Newest newest)
            throws SQLException {
        long compacted = meta.compactRevision();
        int hash = new HistoryHasher(newest, compacted).hash(new HistoryRowReader(connection), meta.revision());
        return new HistoryHash(hash, meta.revision(), compacted, meta.revision());
    }

    /**
     * Decides whether a history row is its key's newest by comparing it with the next result of a query for each key's
     * newest revision. Both the query results and the tested rows must be in revision order.
     */
    private static final class InOrder implements HistoryHasher.Newest {
        private final ResultSet newest;
        private long next;

        InOrder(ResultSet newest) throws SQLException {
            this.newest = newest;
            advance();
        }

        @Override
        public boolean isNewest(HistoryRow row) {
            if (row.packed() != next) {
                return false;
            }
            try {
                advance();
                return true;
            } catch (SQLException e) {
                throw StorageException.of("reading the newest history row of each key", e);
            }
        }

        private void advance() throws SQLException {
            next = newest.next() ? newest.getLong(1) : Long.MAX_VALUE;
        }
    }
}
