package io.quorlite.internal.raft.membership;

import java.io.IOException;

/** Signals that another member knows this member with a data directory other than its current one. */
public final class HistoryConflictException extends IOException {
    private static final long serialVersionUID = 1;

    HistoryConflictException(String message) {
        super(message);
    }
}
