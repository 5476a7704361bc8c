package io.quorlite.node.internal.data.backup.format;

import java.io.IOException;

/**
 * Thrown if the reader has a passphrase and a stream is not encrypted. If the stream were accepted, write access to the
 * backup target would be enough to forge data.
 */
public final class NotEncryptedException extends IOException {
    private static final long serialVersionUID = 1;

    public NotEncryptedException() {
        super("a passphrase was given, but the backup is not encrypted");
    }
}
