package io.quorlite.watch;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import org.jspecify.annotations.Nullable;

/** Finds the version that an event replaced. */
@FunctionalInterface
public interface PreviousVersions {
    /**
     * Returns the version of {@code key} at main revision {@code mainRevision - 1}, or null if the key did not exist.
     *
     * <p>When used by {@link WatchHub#publish}, it must find the version even if a compaction in the same batch
     * superseded it; rows may be deleted only after the events that replaced them were published. A
     * {@link WatchHistory} returns null below the compacted revision, as etcd does.
     */
    @Nullable KeyValue before(Bytes key, long mainRevision);
}
