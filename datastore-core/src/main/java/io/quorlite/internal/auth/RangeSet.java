package io.quorlite.internal.auth;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A set of keys, stored as sorted ranges that neither overlap nor touch. Immutable. */
public final class RangeSet {
    private final List<KeyRange> ranges;

    private RangeSet(List<KeyRange> ranges) {
        this.ranges = ranges;
    }

    public static RangeSet of(Collection<KeyRange> given) {
        List<KeyRange> sorted = given.stream()
                .filter(range -> !range.isEmpty())
                .sorted(Comparator.comparing(KeyRange::from))
                .toList();
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange next : sorted) {
            KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last != null && reaches(last, next.from())) {
                merged.set(merged.size() - 1, reaches(last, next) ? last : new KeyRange(last.from(), next.to(), false));
            } else {
                merged.add(next);
            }
        }
        return new RangeSet(List.copyOf(merged));
    }

    /** Returns whether this set contains every possible key in {@code range}. */
    public boolean covers(KeyRange range) {
        int at = last(range.from());
        if (at < 0) {
            return false;
        }
        KeyRange candidate = ranges.get(at);
        return candidate.contains(range.from()) && reaches(candidate, range);
    }

    /**
     * Returns the first of {@code keys} that is not in this set, or null if the set contains them all. Seeks once at
     * the start and at most once per range.
     */
    public @Nullable Bytes firstOutside(Function<Bytes, @Nullable Bytes> keys) {
        Bytes next = keys.apply(Bytes.EMPTY);
        while (next != null) {
            int at = last(next);
            if (at < 0 || !ranges.get(at).contains(next)) {
                return next;
            }
            Bytes end = ranges.get(at).to();
            next = end == null ? null : keys.apply(end);
        }
        return null;
    }

    /** Returns whether {@code range} ends at or after {@code key}. */
    private static boolean reaches(KeyRange range, Bytes key) {
        return range.to() == null || range.to().compareTo(key) >= 0;
    }

    private static boolean reaches(KeyRange range, KeyRange other) {
        return range.to() == null || (other.to() != null && range.to().compareTo(other.to()) >= 0);
    }

    /** Returns the index of the last range that starts at or before {@code key}, or -1 if there is none. */
    private int last(Bytes key) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (ranges.get(middle).from().compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }
}
