package io.quorlite.internal.storage.sqlite;

/**
 * Thrown if the database lacks a row that should exist, according to the in-memory key index or the sequence of
 * revisions. No checksum has failed, so the cause may be a bug instead of corruption on disk. On a read, this exception
 * fails the request and starts an integrity check. The apply thread cannot continue without the row, and treats this
 * exception as corruption.
 */
public final class MissingRowException extends CorruptDatabaseException {
    private static final long serialVersionUID = 1;

    public MissingRowException(String message) {
        super(message);
    }
}
