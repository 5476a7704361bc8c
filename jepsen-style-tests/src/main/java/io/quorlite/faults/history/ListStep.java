package io.quorlite.faults.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a transaction in the list-append workload: an append to the list {@code key}, or a read of that list.
 * Immutable.
 *
 * @param element the appended element, unique per key within the run; null for a read
 * @param read the list's contents; null for an append or a read without a response
 */
public record ListStep(
        String key, @Nullable Long element, @Nullable List<Long> read) {
    public ListStep {
        read = read == null ? null : List.copyOf(read);
    }

    public static ListStep append(String key, long element) {
        return new ListStep(key, element, null);
    }

    public static ListStep read(String key) {
        return new ListStep(key, null, null);
    }

    public static ListStep read(String key, List<Long> value) {
        return new ListStep(key, null, value);
    }

    public boolean isAppend() {
        return element != null;
    }

    @Override
    public String toString() {
        return isAppend() ? "append(" + key + ", " + element + ")" : "read(" + key + ") -> " + read;
    }
}
