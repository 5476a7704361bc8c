package io.quorlite.internal.storage.directory;

import java.io.IOException;

/**
 * Thrown if the data directory is locked, because its member is running, starting or stopping, or because a tool is
 * using it.
 */
public final class DirectoryInUseException extends IOException {
    private static final long serialVersionUID = 1;

    DirectoryInUseException(String message) {
        super(message);
    }
}
