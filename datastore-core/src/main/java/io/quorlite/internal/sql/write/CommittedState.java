package io.quorlite.internal.sql.write;

import io.quorlite.internal.sql.common.CommitGroupPosition;

/**
 * The state of a database file after the last commit group that it has applied. Changed by the holder of the write
 * lock, and readable from any thread.
 */
final class CommittedState {
    private volatile CommitGroupPosition position;
    private volatile boolean pageFormat;
    private volatile long bytes;

    CommittedState(CommitGroupPosition position, boolean pageFormat, long bytes) {
        this.position = position;
        this.pageFormat = pageFormat;
        this.bytes = bytes;
    }

    CommitGroupPosition position() {
        return position;
    }

    /** Returns whether the database is replicated by pages, so that its file is identical on all members. */
    boolean hasPageFormat() {
        return pageFormat;
    }

    /** Returns whether the database still is as release 0.5 or earlier restored it. */
    boolean isRestoredWithoutChecksum() {
        return !pageFormat && position.isRestored();
    }

    /** Returns the total size of all pages. */
    long bytes() {
        return bytes;
    }

    void pagesApplied(CommitGroupPosition reached) {
        position = reached;
        pageFormat = true;
    }

    void statementsApplied(CommitGroupPosition reached) {
        position = reached;
    }

    void resized(long newBytes) {
        bytes = newBytes;
    }
}
