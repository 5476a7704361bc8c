package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The two states of one key in a comparison. At least one state is not null.
 *
 * @param wanted the key in the backup, or in the source of a copy; null if the key does not exist there
 * @param current the key in the store that is to be changed; null if the key does not exist there
 */
public record ComparedKey(
        Bytes key, @Nullable KeyValue wanted, @Nullable KeyValue current) {
    /** Returns whether both states exist and have the same value and lease. Revisions are ignored. */
    public boolean isEqual() {
        return wanted != null
                && current != null
                && wanted.lease() == current.lease()
                && wanted.value().equals(current.value());
    }
}
