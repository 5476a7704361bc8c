package io.quorlite.internal.backup;

import java.io.IOException;

/** Thrown if a backup was encrypted with another passphrase. The encrypted content has not been checked. */
public final class WrongPassphraseException extends IOException {
    private static final long serialVersionUID = 1;

    public WrongPassphraseException() {
        super("the backup was encrypted with a different passphrase");
    }
}
