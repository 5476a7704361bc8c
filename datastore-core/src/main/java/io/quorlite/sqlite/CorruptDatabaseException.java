package io.quorlite.sqlite;

/**
 * Stored data failed its checksum or contradicts itself. Nothing of it may be served: the node stops
 * and is rebuilt from its peers.
 */
public sealed class CorruptDatabaseException extends StorageException permits MissingRowException {
    private static final long serialVersionUID = 1;

    public CorruptDatabaseException(String message) {
        super(message);
    }

    CorruptDatabaseException(String message, Throwable cause) {
        super(message, cause);
    }
}
