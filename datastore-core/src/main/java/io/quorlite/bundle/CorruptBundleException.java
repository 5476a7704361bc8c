package io.quorlite.bundle;

import java.io.IOException;

/** Thrown if the appended parts of a bundle are truncated or corrupt. */
public final class CorruptBundleException extends IOException {
    private static final long serialVersionUID = 1;

    public CorruptBundleException(String message) {
        super(message);
    }
}
