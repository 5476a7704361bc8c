package io.quorlite.replication;

import java.io.IOException;

/**
 * Signals that this member was permanently removed from its cluster, and no longer serves or votes. Its id is never
 * reused: to rejoin, it needs an empty directory and a new id.
 */
public final class RemovedFromClusterException extends IOException {
    private static final long serialVersionUID = 1;

    public RemovedFromClusterException(String message) {
        super(message);
    }
}
