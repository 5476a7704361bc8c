package io.quorlite.system;

import io.quorlite.mvcc.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A conditional transaction on the cluster metadata ({@link SystemRecord}s): all changes are applied atomically if all
 * conditions hold. It has at most {@link #CHANGES_MAX} conditions and at most as many changes, and changes no record
 * twice.
 */
public record SystemTxn(List<Condition> conditions, List<Change> changes) {
    public static final int CHANGES_MAX = 128;
    public static final int NAME_LENGTH_MAX = 256;
    public static final int VALUE_BYTES_MAX = 64 << 10;

    public SystemTxn {
        conditions = List.copyOf(conditions);
        changes = List.copyOf(changes);
        if (changes.isEmpty() || changes.size() > CHANGES_MAX || conditions.size() > CHANGES_MAX) {
            throw new IllegalArgumentException("a system transaction needs 1 to " + CHANGES_MAX
                    + " changes and at most " + CHANGES_MAX + " conditions, but has " + changes.size() + " changes and "
                    + conditions.size() + " conditions");
        }
        if (changes.stream().map(Change::name).distinct().count() != changes.size()) {
            throw new IllegalArgumentException("a system transaction must not change a record twice");
        }
    }

    /** The condition that a record has this version. Version 0 means that the record does not exist. */
    public record Condition(String name, long version) {
        public Condition {
            requireName(name);
            if (version < 0) {
                throw new IllegalArgumentException(
                        "the version of system record " + name + " must not be negative: " + version);
            }
        }
    }

    /** A change that writes a record, or deletes it if {@code value} is null. */
    public record Change(String name, @Nullable Bytes value) {
        public Change {
            requireName(name);
            if (value != null && value.length() > VALUE_BYTES_MAX) {
                throw new IllegalArgumentException("the value of system record " + name + " has " + value.length()
                        + " bytes; the limit is " + VALUE_BYTES_MAX);
            }
        }
    }

    /** Returns a transaction that writes a record unconditionally. */
    public static SystemTxn put(String name, Bytes value) {
        return new SystemTxn(List.of(), List.of(new Change(name, value)));
    }

    private static void requireName(String name) {
        boolean printable = name.chars().allMatch(c -> c > ' ' && c < 0x7F);
        if (name.isEmpty() || name.length() > NAME_LENGTH_MAX || !printable) {
            throw new IllegalArgumentException("invalid system record name '" + Bytes.utf8(name) + "': use 1 to "
                    + NAME_LENGTH_MAX + " printable ASCII characters without spaces");
        }
    }
}
