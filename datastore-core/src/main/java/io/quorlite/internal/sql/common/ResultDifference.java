package io.quorlite.internal.sql.common;

/**
 * A mismatch between this member's and the leader's result hashes for a commit group (a batch of SQL transactions).
 *
 * @param sequence the sequence number of the commit group
 * @param term the term of its log entry
 * @param expected the leader's result hash
 * @param own this member's result hash; 0 if it has none
 */
public record ResultDifference(long sequence, long term, long expected, long own) {}
