package io.quorlite.internal.storage.sqlite;

import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;

/**
 * Thrown if the database cannot be read or written. The node stops instead of retrying, because SQLite continues after
 * a failed sync as if it had succeeded.
 */
public class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StorageException(String message) {
        super(message);
    }

    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Wraps an SQLite error, as a {@link CorruptDatabaseException} if SQLite detected corruption.
     *
     * @param attempted the operation that failed, as a phrase such as "opening the file"
     */
    public static StorageException of(String attempted, SQLException cause) {
        int primary = cause.getErrorCode() & 0xff;
        boolean damaged =
                primary == SQLiteErrorCode.SQLITE_CORRUPT.code || primary == SQLiteErrorCode.SQLITE_NOTADB.code;
        return damaged
                ? new CorruptDatabaseException("error while " + attempted + ": the database is corrupt", cause)
                : new StorageException("error while " + attempted, cause);
    }
}
