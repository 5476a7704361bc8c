package io.quorlite.backup;

import java.io.IOException;

/** A file is no backup, or not as it was made. */
public final class DamagedBackupException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedBackupException(String message) {
        super(message);
    }
}
