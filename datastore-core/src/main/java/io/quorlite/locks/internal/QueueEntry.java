package io.quorlite.locks.internal;

import io.quorlite.mvcc.Bytes;

/**
 * A client's entry in the {@link WaitQueue} of a lock or election.
 *
 * @param lease the lease that the key is attached to
 * @param createRevision the key's create revision; the entry with the lowest one is first in the queue
 */
public record QueueEntry(Bytes key, long lease, long createRevision) {}
