package io.quorlite.locks.internal;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;

/**
 * A client's entry in the {@link WaitQueue} of a lock or election.
 *
 * @param lease the lease that the key is attached to
 * @param createRevision the key's create revision; the entry with the lowest one is first in the queue
 */
public record QueueEntry(Bytes key, long lease, long createRevision) {
    /**
     * Returns a condition that is true until the entry's key is deleted, and stays false if the key is created again.
     */
    public Compare exists() {
        return Compare.number(key, Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, createRevision);
    }
}
