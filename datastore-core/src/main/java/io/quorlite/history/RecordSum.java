package io.quorlite.history;

import io.quorlite.sqlite.CorruptDatabaseException;

/**
 * Accumulates the number of scanned rows and the sum of their checksums. Comparing both with the totals in the
 * database's {@code meta} table detects lost rows. Not thread-safe.
 */
final class RecordSum {
    private long records;
    private long sum;

    void add(long checksum) {
        records++;
        sum += checksum;
    }

    void replace(long checksum, long by) {
        sum += by - checksum;
    }

    long records() {
        return records;
    }

    long sum() {
        return sum;
    }

    /**
     * Compares the accumulated row count and checksum sum with the totals stored in {@code meta}.
     *
     * @throws CorruptDatabaseException if rows are missing or unexpected
     */
    void verify(PositionRow meta) {
        if (records != meta.records() || sum != meta.recordSum()) {
            throw new CorruptDatabaseException(
                    "the key-value database does not match the totals in its metadata: found " + records
                            + " records, expected " + meta.records()
                            + (records == meta.records() ? " with different checksums" : ""));
        }
    }
}
