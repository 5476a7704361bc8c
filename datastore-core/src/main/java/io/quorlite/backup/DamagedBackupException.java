package io.quorlite.backup;

import java.io.IOException;

/** Thrown if a file is not a backup, or is corrupt or truncated. */
public final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedBackupException(String message) {
        super(message);
    }
}
