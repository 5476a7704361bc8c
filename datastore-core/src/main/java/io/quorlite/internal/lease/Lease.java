package io.quorlite.internal.lease;

/**
 * The replicated state of a granted lease.
 *
 * @param ttlSeconds the granted time to live, after the minimum was applied
 * @param remainingSeconds the remaining time that a leader last checkpointed; 0 if there is no checkpoint, which means
 *     the full {@code ttlSeconds}
 */
public record Lease(long id, long ttlSeconds, long remainingSeconds) {}
