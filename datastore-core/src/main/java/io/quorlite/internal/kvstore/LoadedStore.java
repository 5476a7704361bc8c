package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.saved.SavedIndex;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.kvstore.table.RecordSum;
import io.quorlite.internal.kvstore.table.SqliteLeases;
import io.quorlite.internal.kvstore.table.SqliteRecords;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.sql.SQLException;
import java.util.List;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.sqlite.SQLiteConnection;

/**
 * The data that a store loads into the heap when it opens, verified against the totals in the {@code meta} table.
 *
 * @param attachments the lease id of each key that is attached to a lease
 */
record LoadedStore(KeyIndex index, SortedMap<Bytes, Long> attachments, List<Lease> leases, List<SystemRecord> records) {
    private static final Logger log = Loggers.getLogger(LoadedStore.class);

    /**
     * Loads the key index from its on-disk cache {@code saved}, or from the history table if that cache is missing or
     * does not match the database.
     *
     * @param databaseBytes the database's bytes in use
     * @throws CorruptDatabaseException if any record that is read from the database is corrupt
     */
    static LoadedStore from(SQLiteConnection connection, PositionRow meta, long databaseBytes, SavedIndex saved)
            throws SQLException {
        if (saved.exists()) {
            try {
                return load(connection, meta, databaseBytes, saved, meta.records());
            } catch (RuntimeException e) {
                if (e instanceof StorageException && !(e instanceof CorruptDatabaseException)) {
                    throw e; // a database I/O error is not retried with a full scan
                }
                log.info("the saved key index does not match the database, so the whole history is read");
                log.debug("the saved key index was rejected", e);
                saved.discard();
            }
        }
        return load(connection, meta, databaseBytes, saved, Long.MAX_VALUE);
    }

    /**
     * @param recordsMax the number of rows above which loading fails, so that a saved index that belongs to a larger
     *     database cannot fill the heap
     */
    private static LoadedStore load(
            SQLiteConnection connection, PositionRow meta, long databaseBytes, SavedIndex saved, long recordsMax)
            throws SQLException {
        RecordSum sum = new RecordSum();
        IndexLoader loader = new IndexLoader(meta);
        saved.replay(
                connection,
                meta.revision(),
                databaseBytes,
                (packed, key, createRevision, version, lease, valueLength, checksum) -> {
                    sum.add(checksum);
                    if (sum.records() > recordsMax) {
                        sum.verify(meta);
                    }
                    loader.add(packed, key, createRevision, version, lease, valueLength);
                });
        List<Lease> leases = SqliteLeases.load(connection, sum);
        List<SystemRecord> records = SqliteRecords.load(connection, sum);
        sum.verify(meta);
        return new LoadedStore(loader.build(), loader.attachments(), leases, records);
    }
}
