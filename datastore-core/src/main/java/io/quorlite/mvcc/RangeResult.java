package io.quorlite.mvcc;

import io.quorlite.internal.support.Excerpt;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a range read.
 *
 * @param revision the store's main revision at the time of the read, even if an older revision was read
 * @param count the number of keys in the range at the revision read, ignoring the limit and the revision bounds
 * @param more whether the limit excluded any keys
 */
public record RangeResult(long revision, List<KeyValue> kvs, long count, boolean more) {
    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        return kvs.size() + " of " + count + " keys at revision " + revision + ": " + Excerpt.of(kvs);
    }

    /** Returns a sink that collects the rows into a {@code RangeResult}. */
    public static RangeSink<RangeResult> sink() {
        return new RangeSink<>() {
            private final List<KeyValue> kvs = new ArrayList<>();

            @Override
            public void row(RowView row) {
                kvs.add(row.toKeyValue());
            }

            @Override
            public RangeResult end(long revision, long count, boolean more) {
                return new RangeResult(revision, kvs, count, more);
            }
        };
    }
}
