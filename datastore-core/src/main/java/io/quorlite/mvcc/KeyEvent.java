package io.quorlite.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * One change of one key, as delivered to watchers. For a deletion, {@code kv} is a tombstone.
 *
 * @param sub the sub revision: the position of the change within the main revision {@code kv.modRevision()}
 * @param prevKv the previous version; null if there was none, if it has been compacted, or if it was not requested
 */
public record KeyEvent(KeyValue kv, int sub, @Nullable KeyValue prevKv) {
    public boolean isDelete() {
        return kv.isTombstone();
    }

    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        String change = isDelete() ? "delete " + kv.key() + " (revision " + kv.modRevision() + ")" : "put " + kv;
        return change + (prevKv == null ? "" : ", before: " + prevKv);
    }
}
