package io.quorlite.history;

import io.quorlite.sqlite.CorruptDatabaseException;

/** Accumulates the count and checksum sum of scanned records, for comparison with the meta row. Not thread-safe. */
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
     * Compares the totals with the meta row.
     *
     * @throws CorruptDatabaseException if records are missing or unexpected
     */
    void verify(PositionRow meta) {
        if (records != meta.records() || sum != meta.recordSum()) {
            throw new CorruptDatabaseException(
                    "the database does not match its meta row: found " + records + " records, expected "
                            + meta.records() + (records == meta.records() ? " with different checksums" : ""));
        }
    }
}
