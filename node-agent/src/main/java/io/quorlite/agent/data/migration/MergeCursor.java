package io.quorlite.agent.data.migration;

import org.jspecify.annotations.Nullable;

/**
 * A merge join of source and target in key order. For each key it yields both stores' entries, with null for a store
 * that lacks the key. Not thread-safe.
 */
final class MergeCursor {
    private final EntryCursor source;
    private final EntryCursor target;
    private @Nullable Entry nextSource;
    private @Nullable Entry nextTarget;
    private @Nullable Entry sourceEntry;
    private @Nullable Entry targetEntry;

    MergeCursor(EntryCursor source, EntryCursor target) {
        this.source = source;
        this.target = target;
        this.nextSource = source.next();
        this.nextTarget = target.next();
    }

    /**
     * Advances to the next key.
     *
     * @return false if both stores are exhausted
     */
    boolean next() {
        int order = order(nextSource, nextTarget);
        sourceEntry = order <= 0 ? nextSource : null;
        targetEntry = order >= 0 ? nextTarget : null;
        if (sourceEntry != null) {
            nextSource = source.next();
        }
        if (targetEntry != null) {
            nextTarget = target.next();
        }
        return sourceEntry != null || targetEntry != null;
    }

    private static int order(@Nullable Entry one, @Nullable Entry other) {
        if (one == null || other == null) {
            return one == other ? 0 : one == null ? 1 : -1;
        }
        return Entry.ORDER.compare(one.key(), other.key());
    }

    @Nullable Entry inSource() {
        return sourceEntry;
    }

    @Nullable Entry inTarget() {
        return targetEntry;
    }
}
