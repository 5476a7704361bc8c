package io.quorlite.internal.watch;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.List;
import java.util.Map;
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

    /**
     * Returns the results of {@link #before} for many keys, if that is faster than single lookups. May omit any key.
     *
     * @param bytesMax the heap size of the result at which to stop
     */
    default Map<Bytes, KeyValue> beforeAll(List<Bytes> keys, long mainRevision, long bytesMax) {
        return Map.of();
    }
}
