package io.quorlite.statemachine;

import io.quorlite.mvcc.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The storage interface for staging a backup during a restore into the running cluster. Chunks are written in the same
 * database transactions as the history, so every copy of the database includes them. Writer thread only.
 *
 * <p>After the backup is marked for loading ({@link Staging#isMarkedForLoading}), it replaces the data when the store is next
 * opened. The caller that commits the mark must reopen the store immediately.
 */
public interface StagingStore {
    /** An implementation for stores that do not support restores. */
    StagingStore NONE = new StagingStore() {};

    /** Returns the state of the staged backup, or null if there is none. */
    default @Nullable Staging staging() {
        return null;
    }

    /** Discards any staged backup and starts a new one with the state {@code staging}. */
    default void beginStaging(Staging staging) {
        throw new UnsupportedOperationException();
    }

    /** Stores a chunk at {@code offset}, together with the new state {@code after}. */
    default void stage(long offset, Bytes piece, Staging after) {
        throw new UnsupportedOperationException();
    }

    /** Marks the staged backup for loading. */
    default void markForLoading(Staging decided) {
        throw new UnsupportedOperationException();
    }

    /** Discards the staged backup. */
    default void dropStaging() {
        throw new UnsupportedOperationException();
    }
}
