package io.quorlite.internal.kvstore.index;

import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from key prefixes, which may be nested, to values. It finds all prefixes of a key with one binary
 * search, and allocates nothing for that.
 */
public final class PrefixTable<T> {
    /**
     * A prefix with its value. {@code outer} is the table's entry for the longest shorter prefix of {@code prefix}, or
     * null if there is none.
     */
    public record Match<T>(Bytes prefix, T value, @Nullable Match<T> outer) {}

    private final Bytes[] sorted;
    private final List<Match<T>> matches = new ArrayList<>();

    public PrefixTable(Collection<Bytes> prefixes, Function<Bytes, T> valueOf) {
        sorted = prefixes.stream().distinct().sorted().toArray(Bytes[]::new);
        Match<T> previous = null;
        for (Bytes prefix : sorted) {
            previous = new Match<>(prefix, valueOf.apply(prefix), enclosing(previous, prefix));
            matches.add(previous);
        }
    }

    public boolean isEmpty() {
        return sorted.length == 0;
    }

    /** Returns the values in the order of their prefixes. */
    public List<T> values() {
        return matches.stream().map(Match::value).toList();
    }

    /** Returns the value of exactly this prefix, or null if there is none. */
    public @Nullable T get(Bytes prefix) {
        int at = Arrays.binarySearch(sorted, prefix);
        return at < 0 ? null : matches.get(at).value();
    }

    /** Returns the match of the longest prefix of {@code key}, or null if the table has no prefix of that key. */
    public @Nullable Match<T> longest(Bytes key) {
        int at = Arrays.binarySearch(sorted, key);
        int floor = at < 0 ? -at - 2 : at;
        // Every prefix of the key is also a prefix of the last entry that sorts at or before the key.
        return floor < 0 ? null : enclosing(matches.get(floor), key);
    }

    private static <T> @Nullable Match<T> enclosing(@Nullable Match<T> from, Bytes key) {
        Match<T> match = from;
        while (match != null && !key.startsWith(match.prefix())) {
            match = match.outer();
        }
        return match;
    }
}
