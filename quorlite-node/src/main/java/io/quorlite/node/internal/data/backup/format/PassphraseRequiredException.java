package io.quorlite.node.internal.data.backup.format;

import java.io.IOException;

/** Thrown if a backup is encrypted and the reader has no passphrase. */
public final class PassphraseRequiredException extends IOException {
    private static final long serialVersionUID = 1;

    public PassphraseRequiredException() {
        super("the backup is encrypted, but no passphrase was given");
    }
}
