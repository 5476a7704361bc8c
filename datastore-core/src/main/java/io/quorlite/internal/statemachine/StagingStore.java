package io.quorlite.internal.statemachine;

import io.quorlite.mvcc.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The storage interface for the backup that an online restore uploads through the Raft log. Its chunks are stored
 * (staged) in the key-value database itself, so every snapshot includes them. Writer thread only.
 *
 * <p>After {@link #markForLoading}, the backup replaces the data when the store is next opened. The caller that commits
 * that mark must reopen the store immediately.
 */
public interface StagingStore {
    /** An implementation for stores that do not support restores. */
    StagingStore NONE = new StagingStore() {};

    /** Returns the progress of the online restore whose backup is being stored, or null if there is none. */
    default @Nullable Staging staging() {
        return null;
    }

    /**
     * Starts storing the backup of a new online restore, described by {@code staging}. Discards the chunks of any
     * earlier, unfinished restore.
     */
    default void beginStaging(Staging staging) {
        throw new UnsupportedOperationException();
    }

    /**
     * Stores a chunk of an online restore's backup at {@code offset}, together with the updated progress {@code after}.
     */
    default void stage(long offset, Bytes chunk, Staging after) {
        throw new UnsupportedOperationException();
    }

    /** Records that the completely stored backup must replace the store's data when the store is next opened. */
    default void markForLoading(Staging marked) {
        throw new UnsupportedOperationException();
    }

    /** Discards the backup chunks stored so far, because the online restore was aborted. */
    default void dropStaging() {
        throw new UnsupportedOperationException();
    }
}
