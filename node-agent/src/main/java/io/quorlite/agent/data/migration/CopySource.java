package io.quorlite.agent.data.migration;

/** The store or file from which an import or export reads keys. A source is never modified. Not thread-safe. */
public interface CopySource extends AutoCloseable {
    /** Returns the source's type and location, for messages. */
    String name();

    /** Opens a cursor over the source's current keys. */
    EntryCursor entries();

    /** Returns the lease's granted TTL, or 0 or less if the lease has expired. */
    long ttlSeconds(long lease);

    /**
     * Returns whether the lease may have expired in this source. If so, a copied key with that lease may be missing
     * from the source without that being an error.
     */
    boolean mayHaveExpired(long lease);

    @Override
    void close();
}
