package io.quorlite.node.internal.observe.activity;

/**
 * A node's recent fsyncs of the Raft log.
 *
 * @param windowSeconds the time that the counts cover; shorter than ten minutes after a start
 * @param slow the number of fsyncs that took longer than {@code slowMillis}
 */
public record Fsyncs(int windowSeconds, int total, int slow, int slowMillis) {}
