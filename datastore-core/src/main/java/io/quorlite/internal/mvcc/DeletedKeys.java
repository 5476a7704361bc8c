package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a transaction's operations so far have deleted and not put again. Stored as merged ranges, so that a
 * lookup need not scan all earlier operations. Not thread-safe.
 */
final class DeletedKeys {
    private final KeyIntervals ranges = new KeyIntervals();
    private final TreeSet<Bytes> putAgain = new TreeSet<>(); // only keys inside a deleted range

    /** The lowest start of a deleted range that has no end; null if there is no such range. */
    private @Nullable Bytes allFrom;

    void delete(KeyRange range) {
        Bytes from = range.from();
        Bytes to = range.to();
        if (to == null) {
            allFrom = allFrom == null || from.compareTo(allFrom) < 0 ? from : allFrom;
            putAgain.tailSet(from).clear();
        } else if (!range.isEmpty()) {
            ranges.add(from, to);
            putAgain.subSet(from, to).clear();
        }
    }

    void put(Bytes key) {
        if (isInRange(key)) {
            putAgain.add(key);
        }
    }

    boolean contains(Bytes key) {
        return isInRange(key) && !putAgain.contains(key);
    }

    private boolean isInRange(Bytes key) {
        return (allFrom != null && key.compareTo(allFrom) >= 0) || ranges.contains(key);
    }
}
