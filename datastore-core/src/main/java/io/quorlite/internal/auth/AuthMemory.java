package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limit on the heap that users and roles take. A member checks the limit before it proposes a change, and never
 * when it applies one, because the members' heaps can differ. Stateless.
 */
public final class AuthMemory {
    private static final int HEAP_DIVISOR = 8;

    /** The heap of the objects for one line of a record, such as a permission, apart from their bytes. */
    private static final int LINE_OVERHEAD_BYTES = 96;

    /** Shorter lines count with this length, so that a revision with another digit does not count as growth. */
    private static final int LINE_LENGTH_MIN = 32;

    private AuthMemory() {}

    /**
     * Checks that the users and roles fit in their share of the heap after {@code txn}. A change that does not enlarge
     * them always passes.
     *
     * @param records all current auth records
     * @throws AuthException if the change exceeds the limit
     */
    public static void requireCapacity(List<SystemRecord> records, SystemTxn txn, long heapBytes) {
        long total = 0;
        long growth = 0;
        for (SystemTxn.Change change : txn.changes()) {
            growth += estimate(change.name(), change.value());
        }
        for (SystemRecord record : records) {
            long bytes = estimate(record.name(), record.value());
            total += bytes;
            for (SystemTxn.Change change : txn.changes()) {
                growth -= change.name().equals(record.name()) ? bytes : 0;
            }
        }
        long limit = heapBytes / HEAP_DIVISOR;
        if (growth > 0 && total + growth > limit) {
            throw new AuthException(
                    AuthException.Kind.REQUEST_TOO_LARGE,
                    "users and roles would take " + (total + growth) + " bytes of heap, and the limit is " + limit
                            + "; delete users, roles or permissions, or give every member a larger heap");
        }
    }

    /** Estimates the heap of a record and of its decoded form, in bytes. A null value is a deletion. */
    private static long estimate(String name, @Nullable Bytes value) {
        if (value == null || name.equals(AuthRecords.STATE)) {
            return 0;
        }
        long bytes = lineBytes(name.length());
        int length = 0;
        for (byte character : value.unsafeArray()) {
            length++;
            if (character == '\n') {
                bytes += lineBytes(length);
                length = 0;
            }
        }
        return bytes;
    }

    private static long lineBytes(int length) {
        return LINE_OVERHEAD_BYTES + 2L * Math.max(length, LINE_LENGTH_MIN);
    }
}
