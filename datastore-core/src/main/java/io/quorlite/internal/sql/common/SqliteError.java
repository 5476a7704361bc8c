package io.quorlite.internal.sql.common;

import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The error that SQLite reported for a statement.
 *
 * @param code the extended result code
 * @param message SQLite's message, without the text that sqlite-jdbc adds
 */
public record SqliteError(int code, String message) {
    /**
     * {@code SQLITE_CORRUPT_VTAB}: a virtual table's content is inconsistent. Clients can cause this, so it is not file
     * corruption.
     */
    private static final int CORRUPT_VIRTUAL_TABLE = 267;

    /**
     * SQLite's message for {@code SQLITE_TOOBIG}. A function written in Java can set an error's message, but not its
     * code.
     */
    public static final String TOO_BIG = "string or blob too big";

    public static SqliteError of(SQLException e) {
        SQLiteErrorCode code =
                e instanceof SQLiteException sqlite ? sqlite.getResultCode() : SQLiteErrorCode.SQLITE_ERROR;
        String message = String.valueOf(e.getMessage());
        String wrapping = code + " (";
        boolean wrapped = message.startsWith(wrapping) && message.endsWith(")");
        String own = wrapped ? message.substring(wrapping.length(), message.length() - 1) : message;
        boolean tooBig = code == SQLiteErrorCode.SQLITE_ERROR && own.equals(TOO_BIG);
        return new SqliteError(tooBig ? SQLiteErrorCode.SQLITE_TOOBIG.code : code.code, own);
    }

    public SqlFailure failure() {
        return SqlFailure.ofStatement(code, message);
    }

    /**
     * Returns whether the error is specific to this machine rather than the statement, so that other members might
     * succeed. SQLite may have rolled back the whole transaction after such an error.
     */
    public boolean isMachineSpecific() {
        if (code == CORRUPT_VIRTUAL_TABLE) {
            return false;
        }
        return switch (SQLiteErrorCode.getErrorCode(code & 0xff)) {
            case SQLITE_BUSY,
                    SQLITE_LOCKED,
                    SQLITE_NOMEM,
                    SQLITE_READONLY,
                    SQLITE_INTERRUPT,
                    SQLITE_IOERR,
                    SQLITE_CORRUPT,
                    SQLITE_FULL,
                    SQLITE_CANTOPEN,
                    SQLITE_PROTOCOL,
                    SQLITE_NOTADB -> true;
            default -> false;
        };
    }

    /**
     * Returns whether the error depends on this machine or on a size limit, so that running the statement again may not
     * repeat it.
     */
    public boolean isLimitOrMachineSpecific() {
        return isMachineSpecific() || code == SQLiteErrorCode.SQLITE_TOOBIG.code;
    }

    /** Returns whether a file cannot grow, because of a size limit or a full disk. */
    public boolean isFull() {
        return isFull(code);
    }

    public static boolean isFull(int code) {
        return (code & 0xff) == SQLiteErrorCode.SQLITE_FULL.code;
    }

    /** Returns whether SQLite reported an I/O error or a corrupt file. */
    public boolean isStorageFailure() {
        return switch (SQLiteErrorCode.getErrorCode(code & 0xff)) {
            case SQLITE_IOERR, SQLITE_NOTADB -> true;
            case SQLITE_CORRUPT -> code != CORRUPT_VIRTUAL_TABLE;
            default -> false;
        };
    }

    /** Returns whether SQLite found the schema or a page to be malformed. */
    public boolean isCorrupt() {
        return (code & 0xff) == SQLiteErrorCode.SQLITE_CORRUPT.code;
    }

    public boolean isInterrupt() {
        return (code & 0xff) == SQLiteErrorCode.SQLITE_INTERRUPT.code;
    }
}
