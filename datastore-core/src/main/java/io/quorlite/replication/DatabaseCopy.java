package io.quorlite.replication;

/**
 * The description of a database snapshot: a consistent copy of the database.
 *
 * @param appliedIndex the index of the last entry that it contains
 * @param bytes its size
 */
public record DatabaseCopy(long appliedIndex, long appliedTerm, long bytes) {}
