package io.quorlite.internal.backup.changes;

/**
 * A member's state after it had applied a log entry.
 *
 * @param stateHash the cumulative hash of all changes up to that entry
 * @param millis the member's wall clock at that moment, so no entry up to {@code index} was committed later
 */
public record AppliedMark(long index, long term, long revision, long stateHash, long millis) {}
