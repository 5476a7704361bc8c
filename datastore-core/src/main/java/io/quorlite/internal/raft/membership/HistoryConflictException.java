package io.quorlite.internal.raft.membership;

import java.io.IOException;

/**
 * Signals that this member's history contradicts another member's, because a data directory was replaced or rolled
 * back.
 */
public final class HistoryConflictException extends IOException {
    private static final long serialVersionUID = 1;

    HistoryConflictException(String message) {
        super(message);
    }
}
