package io.quorlite.replication;

import java.io.IOException;

/**
 * Signals corruption of the Raft log or the vote file that a crash cannot explain. The member must not vote or
 * acknowledge entries with it, and has to be rebuilt from its peers.
 */
public final class CorruptLogException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptLogException(String message) {
        super(message);
    }
}
