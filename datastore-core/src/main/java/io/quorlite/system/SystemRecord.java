package io.quorlite.system;

import io.quorlite.mvcc.Bytes;

/**
 * A record of cluster metadata. It is replicated like a key, but has no revisions, watches or leases and is never
 * visible to etcd clients.
 *
 * @param name a path such as {@code token/3f2a}; ASCII, at most {@link SystemTxn#NAME_LENGTH_MAX} characters
 * @param version the number of writes to this name, starting at 1; it restarts at 1 after a deletion
 */
public record SystemRecord(String name, Bytes value, long version) {}
