package io.quorlite.internal.command;

/**
 * Identifies a proposal, so that the proposing member recognizes it among the committed entries.
 *
 * @param origin generated randomly each time a member starts, so that it does not mistake proposals from before a
 *     restart for current ones
 * @param sequence a counter of the proposals of that origin
 */
public record RequestId(long origin, long sequence) {}
