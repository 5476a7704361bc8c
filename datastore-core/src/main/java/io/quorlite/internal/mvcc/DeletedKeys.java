package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.TreeSet;

/**
 * The keys that a transaction's operations so far have deleted and not put again. Stored as merged ranges, so that a
 * lookup need not scan all earlier operations. Not thread-safe.
 */
final class DeletedKeys {
    private final KeyRangeSet ranges = new KeyRangeSet();
    private final TreeSet<Bytes> putAgain =
            new TreeSet<>(); // keys that were put again after a range deletion covered them

    void delete(KeyRange range) {
        Bytes from = range.from();
        Bytes to = range.to();
        ranges.add(range);
        if (to == null) {
            putAgain.tailSet(from).clear();
        } else if (!range.isEmpty()) {

            putAgain.subSet(from, to).clear();
        }
    }

    void put(Bytes key) {
        if (ranges.contains(key)) {
            putAgain.add(key);
        }
    }

    boolean contains(Bytes key) {
        return ranges.contains(key) && !putAgain.contains(key);
    }
}
