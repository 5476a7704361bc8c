package io.quorlite.internal.watch;

import io.quorlite.mvcc.Bytes;
import java.util.function.Predicate;

/**
 * The interface through which lagging watches read past events; the datastore implements it on the database.
 * Thread-safe. {@link WatchHub}, which dispatches events to watches, calls these methods on its executor, where they
 * may block. Only {@link #compactRevision} must not block, because it is also called under a lock.
 *
 * <p>{@code WatchHub} relies on two guarantees. A revision is in the history before it is passed to
 * {@link WatchHub#publish}, and {@link #compactRevision} rises before a compaction deletes any row. A read is therefore
 * complete if its start revision is not below the compacted revision <em>after</em> the read.
 */
public interface WatchHistory extends PreviousVersions {
    /**
     * Reads the events of the keys that {@code wanted} accepts, from main revision {@code fromMain} through
     * {@code toMain}. It stops early, always between two main revisions, when the events span {@code revisionsMax} main
     * revisions or hold {@code bytesMax} bytes of keys and values, or when it reaches its own scan limit. It always
     * covers at least {@code fromMain}, however large that revision is. The events need not have {@code prevKv}.
     */
    WatchBatch read(long fromMain, long toMain, Predicate<Bytes> wanted, int revisionsMax, long bytesMax);

    /**
     * Returns the compacted revision, or -1 if there was no compaction. The events of that revision itself can still be
     * read, including deletions. As in etcd, if that revision changed a key more than once, only the key's last event
     * is certain to remain.
     */
    long compactRevision();
}
