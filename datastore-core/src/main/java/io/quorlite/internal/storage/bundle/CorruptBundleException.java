package io.quorlite.internal.storage.bundle;

import java.io.IOException;

/**
 * Thrown if the files appended to a {@link Bundle}, such as the SQL databases in a snapshot, are truncated or corrupt.
 */
public final class CorruptBundleException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptBundleException(String message) {
        super(message);
    }
}
