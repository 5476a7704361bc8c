package io.quorlite.internal.backup.changes;

import java.io.IOException;

/**
 * Thrown if the state hash of a replay differs from the hash that a segment recorded. Either the segment belongs to
 * another Raft log, or the member that wrote it had diverged.
 */
public final class HashMismatchException extends IOException {
    private static final long serialVersionUID = 1;

    private final long goodIndex;
    private final long goodRevision;
    private final long goodMillis;

    HashMismatchException(String message, long goodIndex, long goodRevision, long goodMillis) {
        super(message);
        this.goodIndex = goodIndex;
        this.goodRevision = goodRevision;
        this.goodMillis = goodMillis;
    }

    /** Returns the log index of the last state whose hash was verified. */
    public long goodIndex() {
        return goodIndex;
    }

    /** Returns the revision of the last state whose hash was verified. */
    public long goodRevision() {
        return goodRevision;
    }

    /** Returns the time of the last change that is included in the last state whose hash was verified. */
    public long goodMillis() {
        return goodMillis;
    }
}
