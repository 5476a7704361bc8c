package io.quorlite.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * A half-open range of keys, [from, to). {@code to} is null if the range has no upper bound. A range may be empty.
 *
 * @param single whether the range was given as one key, which is the common case and has a fast path
 */
public record KeyRange(Bytes from, @Nullable Bytes to, boolean single) {
    private static final Bytes ZERO = Bytes.wrap(new byte[] {0});

    public static KeyRange single(Bytes key) {
        return new KeyRange(key, key.successor(), true);
    }

    public static KeyRange between(Bytes from, Bytes to) {
        return new KeyRange(from, to, false);
    }

    /** Returns the range of all keys at or after {@code key}. */
    public static KeyRange fromKey(Bytes key) {
        return new KeyRange(key, null, false);
    }

    /** Returns the range of all keys that start with the UTF-8 encoding of {@code prefix}. */
    public static KeyRange prefix(String prefix) {
        return prefix(Bytes.utf8(prefix));
    }

    /** Returns the range of all keys that start with {@code prefix}. An empty prefix matches all keys. */
    public static KeyRange prefix(Bytes prefix) {
        return prefix.isEmpty() ? all() : new KeyRange(prefix, prefix.prefixEnd(), false);
    }

    /**
     * Returns the range of all keys. As in etcd, it starts at a single zero byte, which is the smallest key because
     * keys are never empty.
     */
    public static KeyRange all() {
        return fromKey(ZERO);
    }

    /**
     * Creates a range from etcd's encoding: an empty {@code rangeEnd} means only {@code key}, and a single zero byte
     * means all keys at or after {@code key}.
     */
    public static KeyRange of(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return single(key);
        }
        return rangeEnd.equals(ZERO) ? fromKey(key) : between(key, rangeEnd);
    }

    /** Returns whether no key can be in this range. */
    public boolean isEmpty() {
        return to != null && from.compareTo(to) >= 0;
    }

    public boolean contains(Bytes key) {
        if (single) {
            return from.equals(key);
        }
        return from.compareTo(key) <= 0 && (to == null || key.compareTo(to) < 0);
    }

    public boolean overlaps(KeyRange other) {
        return !isEmpty()
                && !other.isEmpty()
                && (to == null || other.from.compareTo(to) < 0)
                && (other.to == null || from.compareTo(other.to) < 0);
    }

    /** Returns the key, or the range as {@code [from, to)}, for messages and logs. */
    @Override
    public String toString() {
        return single ? from.toString() : "[" + from + ", " + (to == null ? "" : to) + ")";
    }
}
