package io.quorlite.internal.storage.sqlite;

/**
 * Thrown if a row that the in-memory index or a revision sequence implies is not in the database. No checksum has
 * failed, so the cause may be a bug instead of corruption on disk. On a read, this exception fails the request and
 * starts an integrity check. The apply thread cannot skip a row, and treats it as corruption.
 */
public final class MissingRowException extends CorruptDatabaseException {
    private static final long serialVersionUID = 1;

    public MissingRowException(String message) {
        super(message);
    }
}
