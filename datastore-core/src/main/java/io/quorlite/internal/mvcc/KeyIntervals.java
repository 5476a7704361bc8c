package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import java.util.Map;
import java.util.TreeMap;

/**
 * A set of keys defined by bounded ranges. Overlapping and adjacent ranges are merged, so a membership test is one map
 * lookup. Not thread-safe.
 */
final class KeyIntervals {
    /** Maps the start of each range to its exclusive end. The ranges are disjoint. */
    private final TreeMap<Bytes, Bytes> ends = new TreeMap<>();

    void add(Bytes from, Bytes to) {
        if (from.compareTo(to) >= 0) {
            return;
        }
        Bytes start = from;
        Bytes end = to;
        Map.Entry<Bytes, Bytes> touching = ends.floorEntry(end);
        while (touching != null && touching.getValue().compareTo(start) >= 0) {
            start = min(start, touching.getKey());
            end = max(end, touching.getValue());
            ends.remove(touching.getKey());
            touching = ends.floorEntry(end);
        }
        ends.put(start, end);
    }

    void addAll(KeyIntervals other) {
        other.ends.forEach(this::add);
    }

    boolean contains(Bytes key) {
        Map.Entry<Bytes, Bytes> before = ends.floorEntry(key);
        return before != null && key.compareTo(before.getValue()) < 0;
    }

    private static Bytes min(Bytes a, Bytes b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    private static Bytes max(Bytes a, Bytes b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
