package io.quorlite.agent.backup.format;

import java.io.IOException;

/**
 * Thrown if the reader has a passphrase and a stream is not encrypted. Accepting the stream would let anyone who can
 * write to the backup target forge data without knowing the passphrase.
 */
public final class NotEncryptedException extends IOException {
    private static final long serialVersionUID = 1;

    public NotEncryptedException() {
        super("a passphrase was given, but the backup is not encrypted");
    }
}
