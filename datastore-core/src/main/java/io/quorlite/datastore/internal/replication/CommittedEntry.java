package io.quorlite.datastore.internal.replication;

/**
 * A committed log entry. An entry with empty {@code data} is a new leader's no-op entry.
 *
 * @param data the entry's payload, which must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // the array avoids a hot-path copy; entries are never compared
public record CommittedEntry(long index, long term, byte[] data) {}
