package io.quorlite.datastore.internal.replication;

/**
 * The description of a database snapshot: a consistent copy of the database.
 *
 * @param appliedIndex the index of the last log entry that the snapshot contains
 * @param bytes the snapshot's size
 */
public record DatabaseCopy(long appliedIndex, long appliedTerm, long bytes) {}
