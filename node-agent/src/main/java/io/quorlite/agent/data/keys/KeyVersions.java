package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.KeyValue;
import java.io.IOException;

/**
 * The versions of the keys in a running node or a database file, read-only. Unlike a {@link KeyReader}, it includes
 * superseded versions and deletions, in no key order. Not thread-safe.
 */
public interface KeyVersions extends AutoCloseable {
    /** The error code for a revision that has been compacted. */
    String COMPACTED = "COMPACTED";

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
     * @throws AgentException with the code {@link #COMPACTED} if the revision has been compacted
     */
    void keys(long revision, Visitor visitor) throws IOException;

    /**
     * Visits the newest keys. A running node's keys may be from different revisions, so a compaction does not
     * interfere.
     */
    default void latest(Visitor visitor) throws IOException {
        keys(extent().revision(), visitor);
    }

    /**
     * Visits all changes, including deletions, after revision {@code after} up to and including {@code upTo}.
     *
     * @throws AgentException with the code {@link #COMPACTED} if some of them have been compacted
     */
    void changes(long after, long upTo, Visitor visitor) throws IOException;

    @Override
    void close() throws IOException;
}
