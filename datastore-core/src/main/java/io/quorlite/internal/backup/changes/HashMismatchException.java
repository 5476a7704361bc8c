package io.quorlite.internal.backup.changes;

import java.io.IOException;

/** A replay has reached another state than a segment recorded: the segment belongs to another history, or its writer had diverged. */
public final class HashMismatchException extends IOException {
    private static final long serialVersionUID = 1;

    private final long goodRevision;
    private final long goodMillis;

    HashMismatchException(String message, long goodRevision, long goodMillis) {
        super(message);
        this.goodRevision = goodRevision;
        this.goodMillis = goodMillis;
    }

    /** Returns the revision of the last state whose hash was verified. */
    public long goodRevision() {
        return goodRevision;
    }

    /** Returns the time of the last change before that state. */
    public long goodMillis() {
        return goodMillis;
    }
}
