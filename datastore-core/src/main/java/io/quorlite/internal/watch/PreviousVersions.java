package io.quorlite.internal.watch;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/** Looks up the key-value pair that a watch event replaced or deleted, for watches that request {@code prevKv}. */
@FunctionalInterface
public interface PreviousVersions {
    /**
     * Returns the version of {@code key} at main revision {@code mainRevision - 1}, or null if the key did not exist.
     *
     * <p>An implementation passed to {@link WatchHub#publish} must find that version even if a compaction has just made
     * it obsolete. The store may therefore delete a version's row only after publishing the event that replaced the
     * version. In contrast, a {@link WatchHistory} returns null below the compacted revision, as etcd does.
     */
    @Nullable KeyValue before(Bytes key, long mainRevision);
}
