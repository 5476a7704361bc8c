package io.quorlite.internal.kvstore.index;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * A running {@link SpaceUsage}. One thread adds to it; any thread may read it, but not its three numbers atomically.
 */
final class SpaceCounter {
    private static final AtomicLongFieldUpdater<SpaceCounter> KEYS =
            AtomicLongFieldUpdater.newUpdater(SpaceCounter.class, "keys");
    private static final AtomicLongFieldUpdater<SpaceCounter> VERSIONS =
            AtomicLongFieldUpdater.newUpdater(SpaceCounter.class, "versions");
    private static final AtomicLongFieldUpdater<SpaceCounter> BYTES =
            AtomicLongFieldUpdater.newUpdater(SpaceCounter.class, "bytes");

    private volatile long keys;
    private volatile long versions;
    private volatile long bytes;

    SpaceCounter(SpaceUsage initial) {
        add(initial.keys(), initial.versions(), initial.bytes());
    }

    void add(long moreKeys, long moreVersions, long moreBytes) {
        // lazySet avoids a memory fence for each number of each write
        KEYS.lazySet(this, keys + moreKeys);
        VERSIONS.lazySet(this, versions + moreVersions);
        BYTES.lazySet(this, bytes + moreBytes);
    }

    SpaceUsage get() {
        return new SpaceUsage(keys, versions, bytes);
    }
}
