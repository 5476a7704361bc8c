package io.quorlite.turns;

import io.quorlite.mvcc.Bytes;

/**
 * A participant's entry in a {@link WaitQueue}.
 *
 * @param lease the lease that the key is attached to
 * @param since the key's create revision; the entry with the lowest one is first
 */
public record QueueEntry(Bytes key, long lease, long since) {}
