package io.quorlite.internal.sql.write;

/**
 * Work that may block, and therefore runs without the lock of {@link WriteScheduler}, such as a rollback or a proposal.
 */
@FunctionalInterface
interface Effect {
    /** Does the work, and returns the change that records its result. The scheduler runs that change under its lock. */
    Runnable run();
}
