package io.quorlite.datastore;

import io.quorlite.internal.support.Excerpt;
import io.quorlite.mvcc.Bytes;
import java.util.List;

/**
 * A lease's status, as reported by the leader.
 *
 * @param remainingSeconds the remaining TTL, or -1 if the lease does not exist
 * @param keys the attached keys, sorted; empty unless they were requested
 */
public record LeaseStatus(long id, long grantedTtlSeconds, long remainingSeconds, List<Bytes> keys) {
    /** Returns a one-line summary for messages and logs. */
    @Override
    public String toString() {
        return remainingSeconds < 0
                ? "lease " + id + " does not exist"
                : "lease " + id + ": " + remainingSeconds + " of " + grantedTtlSeconds + " s left, keys "
                        + Excerpt.of(keys);
    }
}
