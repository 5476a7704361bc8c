package io.quorlite.sqlite;

/**
 * A row that the code expected is not in the database. No checksum has failed, so the expectation may be wrong rather than the data.
 * A read that meets this exception fails and starts an integrity check. The apply thread cannot skip a row, and treats it as corruption.
 */
public final class MissingRowException extends CorruptDatabaseException {
    private static final long serialVersionUID = 1;

    public MissingRowException(String message) {
        super(message);
    }
}
