package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.KeyValue;
import java.io.IOException;

/**
 * A read-only source of etcd keys and their history for {@code sql --kv}: a running node or a database file. Not
 * thread-safe.
 */
public interface KeyVersions extends AutoCloseable {
    /**
     * The range of revisions that can be read from a key source.
     *
     * @param revision the current revision
     * @param compacted the compaction revision; earlier changes are gone, but the keys at this revision can still be
     *     read
     */
    record Extent(long revision, long compacted) {}

    /** A consumer of key versions. Later versions of a key supersede earlier ones. */
    @FunctionalInterface
    interface Visitor {
        void version(KeyValue kv) throws IOException;

        /**
         * Throws if the user has cancelled the copying of keys. The source calls this periodically, even while it finds
         * no matching keys.
         */
        default void checkCancelled() {}
    }

    Extent extent() throws IOException;

    /**
     * Visits the keys as of a revision.
     *
     * @throws CompactedException if the revision has been compacted
     */
    void keys(long revision, Visitor visitor) throws IOException, CompactedException;

    /** Visits the newest keys. A running node's keys may be from different revisions, so a compaction does not interfere. */
    void latest(Visitor visitor) throws IOException;

    /**
     * Visits all changes, including deletions, after revision {@code after} up to and including {@code upTo}.
     *
     * @throws CompactedException if some of them have been compacted
     */
    void changes(long after, long upTo, Visitor visitor) throws IOException, CompactedException;

    @Override
    void close() throws IOException;
}
