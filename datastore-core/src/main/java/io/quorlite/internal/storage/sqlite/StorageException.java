package io.quorlite.internal.storage.sqlite;

import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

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
        boolean damaged = primary == SQLiteErrorCode.SQLITE_CORRUPT.code
                || primary == SQLiteErrorCode.SQLITE_NOTADB.code
                || (cause instanceof SQLiteException sqlite
                        && sqlite.getResultCode()
                                == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ); // a page is beyond the file's end
        return damaged
                ? new CorruptDatabaseException("error while " + attempted + ": the database is corrupt", cause)
                : new StorageException("error while " + attempted, cause);
    }

    /**
     * Wraps the error of one of Quorlite's own statements while a database opens. Those statements are valid, so an
     * error such as "no such column" means that the schema or the header is corrupt.
     */
    public static StorageException ofOpening(Path file, SQLException cause) {
        int code = cause.getErrorCode();
        return code == SQLiteErrorCode.SQLITE_ERROR.code
                ? new CorruptDatabaseException("the schema of " + file + " is corrupt", cause)
                : of("opening " + file, cause);
    }
}
