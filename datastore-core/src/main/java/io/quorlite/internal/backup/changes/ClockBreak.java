package io.quorlite.internal.backup.changes;

/**
 * A discontinuity in the times of the log: the leader's clock was set, or another process's clock took over.
 *
 * @param index the first log entry with a time from the new clock
 * @param beforeMillis the last time that is known from the previous clock
 * @param afterMillis the time of the entry {@code index}
 * @param stepped whether a running leader's clock was set, which proves that one of the two times is wrong
 */
public record ClockBreak(long index, long beforeMillis, long afterMillis, boolean stepped) {}
