package io.quorlite.agent.copy;

/** A store or file that keys are copied from. A source is never modified. Not thread-safe. */
public interface Source extends AutoCloseable {
    /** Returns the source's type and location, for messages. */
    String name();

    /** Opens a cursor over the source's current keys. */
    EntryCursor entries();

    /** Returns the lease's granted TTL, or 0 or less if the lease has expired. */
    long ttlSeconds(long lease);

    /** Returns whether the lease may have expired, which would explain a missing key. */
    boolean mayHaveExpired(long lease);

    @Override
    void close();
}
