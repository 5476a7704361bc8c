package io.quorlite.agent.copy;

import org.jspecify.annotations.Nullable;

/**
 * A merge join of source and target in key order. For each key it yields both stores' entries, with null for a store
 * that lacks the key. Not thread-safe.
 */
final class Pairs {
    private final Entries source;
    private final Entries target;
    private @Nullable Entry nextSource;
    private @Nullable Entry nextTarget;
    private @Nullable Entry here;
    private @Nullable Entry there;

    Pairs(Entries source, Entries target) {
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
        here = order <= 0 ? nextSource : null;
        there = order >= 0 ? nextTarget : null;
        if (here != null) {
            nextSource = source.next();
        }
        if (there != null) {
            nextTarget = target.next();
        }
        return here != null || there != null;
    }

    private static int order(@Nullable Entry one, @Nullable Entry other) {
        if (one == null || other == null) {
            return one == other ? 0 : one == null ? 1 : -1;
        }
        return Entry.ORDER.compare(one.key(), other.key());
    }

    @Nullable Entry inSource() {
        return here;
    }

    @Nullable Entry inTarget() {
        return there;
    }
}
