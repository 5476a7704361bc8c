package io.quorlite.internal.sql.common;

/**
 * The disk space available for applying committed log entries, which a member cannot reject. Implementations must be
 * thread-safe and cheap to call.
 */
public interface ApplySpace {
    /** A disk that is never full. */
    ApplySpace UNLIMITED = new ApplySpace() {
        @Override
        public long freeBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isExhausted() {
            return false;
        }
    };

    /**
     * Returns a recent measurement of the free disk bytes that SQL databases may use. Excludes the space set aside for
     * the Raft log and for operations that free space.
     */
    long freeBytes();

    /**
     * Returns whether the Raft log can still be written after {@code bytes} more are used. Checkpoints and deletions
     * free space, so they may exceed {@link #freeBytes} up to this limit.
     */
    default boolean leavesSpaceForLog(long bytes) {
        return bytes <= freeBytes();
    }

    /** Returns whether the disk is so full that a running write must be aborted. */
    boolean isExhausted();
}
