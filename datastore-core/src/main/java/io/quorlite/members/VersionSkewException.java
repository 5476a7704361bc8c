package io.quorlite.members;

import java.io.IOException;

/**
 * Signals that this binary's release is incompatible with the cluster version. The data is intact, and a compatible
 * release can open it.
 */
public final class VersionSkewException extends IOException {
    private static final long serialVersionUID = 1;

    public VersionSkewException(String message) {
        super(message);
    }
}
