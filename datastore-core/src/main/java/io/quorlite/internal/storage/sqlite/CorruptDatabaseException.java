package io.quorlite.internal.storage.sqlite;

/**
 * Thrown if stored data fails its checksum or is inconsistent. The data must not be served, and has to be restored from
 * another member.
 */
public sealed class CorruptDatabaseException extends StorageException permits CorruptRowException, MissingRowException {
    private static final long serialVersionUID = 1;

    public CorruptDatabaseException(String message) {
        super(message);
    }

    CorruptDatabaseException(String message, Throwable cause) {
        super(message, cause);
    }
}
