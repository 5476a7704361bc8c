package io.quorlite.internal.kvstore.index;

import io.quorlite.mvcc.Bytes;

/**
 * A function that assigns each key to a group, for {@link GroupedSpace}.
 *
 * @param <G> the name of a group; it must implement {@code equals} and {@code hashCode}
 */
@FunctionalInterface
public interface KeyGrouping<G> {
    G groupOf(Bytes key);

    /**
     * Returns true if every possible key from {@code first} to {@code last} inclusive is in the group of {@code first}.
     * The key index then uses the totals of these keys and does not visit them. False is always correct, but slower.
     */
    default boolean isUniform(Bytes first, Bytes last) {
        return false;
    }
}
