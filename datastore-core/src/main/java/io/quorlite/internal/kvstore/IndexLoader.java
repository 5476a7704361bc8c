package io.quorlite.internal.kvstore;

import io.quorlite.internal.kvstore.index.IndexBuilder;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.internal.kvstore.index.KeyIndex;
import io.quorlite.internal.kvstore.table.PositionRow;
import io.quorlite.internal.mvcc.KeyState;
import io.quorlite.internal.mvcc.Revision;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds the key index from the history rows without their values, and checks that each key's versions are consistent.
 * Single use.
 */
final class IndexLoader {
    private static final Logger log = Loggers.getLogger(IndexLoader.class);

    /** The fraction of the maximum heap that the key index may take before an out-of-memory warning is logged. */
    private static final double RISKY_HEAP_SHARE = 0.4;

    private final PositionRow meta;
    private final IndexBuilder index = new IndexBuilder();
    private long bytesUntilWarning =
            (long) (RISKY_HEAP_SHARE * Runtime.getRuntime().maxMemory());
    private final SortedMap<Bytes, Long> attachments = new TreeMap<>();

    IndexLoader(PositionRow meta) {
        this.meta = meta;
    }

    KeyIndex build() {
        return index.build();
    }

    /** Returns the lease id of each key whose newest version is attached to a lease, in key order. */
    SortedMap<Bytes, Long> attachments() {
        return attachments;
    }

    /** Adds a row. Rows must arrive in revision order. */
    void add(long packed, Bytes key, long createRevision, long version, long lease, int valueLength) {
        long main = Revision.mainOf(packed);
        if (main > meta.revision()) {
            throw new CorruptDatabaseException(
                    "history row " + Revision.unpack(packed) + " is above the store's revision " + meta.revision());
        }
        boolean tombstone = version == 0;
        KeyState before = index.append(key, packed, tombstone, createRevision, version, lease != 0, valueLength);
        warnIfLarge(before == null ? IndexSize.of(1, key.length(), 1) : IndexSize.of(0, 0, 1));
        boolean consistent =
                tombstone ? createRevision == 0 && lease == 0 : follows(main, createRevision, version, before);
        if (!consistent) {
            throw new CorruptDatabaseException(
                    "history row " + Revision.unpack(packed) + " is inconsistent with the previous version of its key");
        }
        if (lease != 0) {
            attachments.put(key, lease);
        } else if (!attachments.isEmpty()) {
            attachments.remove(key);
        }
    }

    /**
     * Logs a warning if the index may not fit in the heap, because the JVM gives no explanation when it runs out of
     * memory.
     */
    private void warnIfLarge(long moreBytes) {
        if (bytesUntilWarning > 0 && moreBytes >= bytesUntilWarning) {
            log.warn(
                    "the key index of {} records may not fit in the heap of {} MiB; if the process runs out of memory, start it with a"
                            + " heap of {} MiB or more",
                    meta.records(),
                    Runtime.getRuntime().maxMemory() >> 20,
                    Math.max(Runtime.getRuntime().maxMemory() >> 19, meta.records() >> 11));
        }
        bytesUntilWarning -= moreBytes;
    }

    /**
     * Returns whether a version is consistent with the key's previous version. At or below the compacted revision the
     * previous version may have been removed, so only plausibility is checked.
     */
    private boolean follows(long main, long createRevision, long version, @Nullable KeyState before) {
        if (main <= meta.compactRevision()) {
            return createRevision <= main && version > 0;
        }
        return before == null
                ? version == 1 && createRevision == main
                : version == before.version() + 1 && createRevision == before.createRevision();
    }
}
