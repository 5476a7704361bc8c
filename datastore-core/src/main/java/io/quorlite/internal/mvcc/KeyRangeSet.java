package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that is defined by ranges. Overlapping and adjacent ranges are merged, so a membership test is one map
 * lookup. Several threads may read a set that no thread changes.
 */
public final class KeyRangeSet {
    /** The ranges by their first key. They neither overlap nor touch. */
    private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

    public static KeyRangeSet of(Collection<KeyRange> ranges) {
        KeyRangeSet set = new KeyRangeSet();
        ranges.forEach(set::add);
        return set;
    }

    void add(KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        Bytes from = range.from();
        Bytes to = range.to();
        for (KeyRange other = lastStartingBy(to);
                other != null && reaches(other.to(), from);
                other = lastStartingBy(to)) {
            from = other.from().compareTo(from) < 0 ? other.from() : from;
            to = reaches(to, other.to()) ? to : other.to();
            ranges.remove(other.from());
        }
        ranges.put(from, new KeyRange(from, to, false));
    }

    void addAll(KeyRangeSet other) {
        other.ranges.values().forEach(this::add);
    }

    boolean contains(Bytes key) {
        return containing(key) != null;
    }

    /** Returns whether this set contains every possible key in {@code range}. */
    public boolean covers(KeyRange range) {
        KeyRange found = containing(range.from());
        return found != null && reaches(found.to(), range.to());
    }

    /**
     * Iterates over {@code keys} in key order and returns the first that is not in this set, or null if the set
     * contains them all. Calls {@code keys} once at the start and at most once per range of this set.
     *
     * @param keys returns the first key at or after its argument, or null if there is none
     */
    public @Nullable Bytes firstOutside(Function<Bytes, @Nullable Bytes> keys) {
        Bytes next = keys.apply(Bytes.EMPTY);
        while (next != null) {
            KeyRange found = containing(next);
            if (found == null) {
                return next;
            }
            Bytes end = found.to();
            next = end == null ? null : keys.apply(end);
        }
        return null;
    }

    private @Nullable KeyRange containing(Bytes key) {
        KeyRange candidate = lastStartingBy(key);
        return candidate != null && candidate.contains(key) ? candidate : null;
    }

    /** Returns the last range that starts at or before {@code key}, if any. A null key is above all keys. */
    private @Nullable KeyRange lastStartingBy(@Nullable Bytes key) {
        Map.Entry<Bytes, KeyRange> entry = key == null ? ranges.lastEntry() : ranges.floorEntry(key);
        return entry == null ? null : entry.getValue();
    }

    /** Returns whether the end of a range is at or after {@code key}. Null is above all keys. */
    private static boolean reaches(@Nullable Bytes end, @Nullable Bytes key) {
        return end == null || (key != null && end.compareTo(key) >= 0);
    }
}
