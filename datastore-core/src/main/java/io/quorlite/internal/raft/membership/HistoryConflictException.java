package io.quorlite.internal.raft.membership;

import java.io.IOException;

/**
 * Signals that another member has recorded a different data directory for this member than its current one, for example
 * because this member's volume was replaced.
 */
public final class HistoryConflictException extends IOException {
    private static final long serialVersionUID = 1;

    HistoryConflictException(String message) {
        super(message);
    }
}
