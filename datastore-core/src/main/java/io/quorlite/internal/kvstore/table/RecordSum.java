package io.quorlite.internal.kvstore.table;

import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;

/**
 * Accumulates the number of scanned rows and the sum of their checksums. Comparing both with the totals in the
 * database's {@code meta} table detects lost rows. Not thread-safe.
 */
public final class RecordSum {
    private long records;
    private long sum;

    public void add(long checksum) {
        records++;
        sum += checksum;
    }

    public void replace(long checksum, long by) {
        sum += by - checksum;
    }

    public long records() {
        return records;
    }

    public long sum() {
        return sum;
    }

    /**
     * Compares the accumulated row count and checksum sum with the totals stored in {@code meta}.
     *
     * @throws CorruptDatabaseException if rows are missing or unexpected
     */
    public void verify(PositionRow meta) {
        if (records != meta.records() || sum != meta.recordSum()) {
            throw new CorruptDatabaseException(
                    "the key-value database does not match the totals in its metadata: found " + records
                            + " records, expected " + meta.records()
                            + (records == meta.records() ? " with different checksums" : ""));
        }
    }
}
