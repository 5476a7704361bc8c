package io.quorlite.faults.history;

/**
 * A key range in etcd's notation. An empty {@code end} means a single key, a single zero character means all keys from
 * {@code key} on, and anything else means [key, end). Immutable.
 */
public record RecordedRange(String key, String end) {
    private static final String FROM_KEY = "\0";

    /** The range that contains every key. */
    public static final RecordedRange ALL = new RecordedRange("\0", FROM_KEY);

    public static RecordedRange single(String key) {
        return new RecordedRange(key, "");
    }

    /** Returns the range of keys that start with {@code prefix}, whose last character must not be 0xff. */
    public static RecordedRange prefix(String prefix) {
        int last = prefix.length() - 1;
        if (last < 0 || prefix.charAt(last) == 0xff) {
            throw new IllegalArgumentException("a key prefix must not be empty or end with 0xff: " + prefix);
        }
        return new RecordedRange(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
    }

    public boolean isSingle() {
        return end.isEmpty();
    }

    public boolean isAll() {
        return equals(ALL);
    }

    public boolean contains(String candidate) {
        if (isSingle()) {
            return candidate.equals(key);
        }
        return candidate.compareTo(key) >= 0 && isBelowEnd(candidate);
    }

    /**
     * Returns whether {@code candidate} sorts before the range's end, ignoring the start. Not valid for single keys.
     */
    public boolean isBelowEnd(String candidate) {
        return end.equals(FROM_KEY) || candidate.compareTo(end) < 0;
    }

    @Override
    public String toString() {
        return isAll()
                ? "*"
                : isSingle() ? key : end.equals(FROM_KEY) ? "[" + key + ", …)" : "[" + key + ", " + end + ")";
    }
}
