package io.quorlite.node.internal.runtime;

import java.io.IOException;

/** Thrown if a starting node cannot repair its corrupt files. Each host adds its own advice. */
public final class CorruptNodeException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptNodeException(String problem) {
        super(problem);
    }
}
