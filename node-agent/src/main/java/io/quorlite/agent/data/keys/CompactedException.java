package io.quorlite.agent.data.keys;

/** Signals that the requested revision has been compacted. */
public final class CompactedException extends Exception {
    private static final long serialVersionUID = 1;

    CompactedException(String message) {
        super(message);
    }
}
