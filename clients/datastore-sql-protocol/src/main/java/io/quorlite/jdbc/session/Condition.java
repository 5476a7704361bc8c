package io.quorlite.jdbc.session;

/** The error conditions of a session, each with the SQLState and SQLite result code that applications see. */
public enum Condition {
    UNIQUE("23505", 19),
    FOREIGN_KEY("23503", 19),
    NOT_NULL("23502", 19),
    CHECK("23514", 19),
    /** A constraint violation other than unique, foreign key, not-null or check, or an error raised by a trigger. */
    CONSTRAINT("23000", 19),

    /**
     * The transaction conflicted with another transaction, the leader changed, or the database is busy. The transaction
     * was rolled back and is safe to retry.
     */
    CONFLICT("40001", 5),
    /**
     * A statement or commit was sent, and may or may not have taken effect. The application must never treat this
     * condition as a definite failure.
     */
    OUTCOME_UNKNOWN("08007", 0),
    /** No member of the cluster could be reached or responded in time. Nothing was committed. */
    UNREACHABLE("08001", 0),
    /**
     * A member failed or stopped responding while it may have been running the statement. Nothing was committed. The
     * statement may have caused the failure, so an automatic retry could stop the next member too. Connection pools
     * know this SQLState from PostgreSQL, and replace the connection.
     */
    SUSPECT_STATEMENT("57P02", 0),
    /** The database does not exist, and creating it was not requested. */
    NO_DATABASE("3D000", 14),
    /** The JDBC URL or one of its options is invalid, so a retry cannot succeed. */
    INVALID_URL("HY024", 0),
    /** The session is closed. */
    CLOSED("08003", 0),
    /** A failure aborted the transaction, and the client has not rolled it back yet. */
    TRANSACTION_FAILED("25P02", 0),
    /** The cursor is closed, for example because its transaction has failed or its session has ended. */
    CURSOR_ENDED("24000", 0),

    /** The statement timed out or was cancelled by {@link Session#cancel()}. */
    CANCELLED("57014", 9),
    READ_ONLY("25006", 8),
    /** The disk is full, or the database quota is reached. */
    NO_SPACE("53100", 13),
    NO_MEMORY("53200", 7),
    /** A statement, value or transaction exceeds a size limit. */
    TOO_LARGE("54000", 18),
    /**
     * A replicated database does not support the operation; the error message suggests an alternative. The SQLState is
     * in the class "feature not supported", but avoids the usual {@code 0A000}, because HikariCP closes the connection
     * on that state even though the transaction could continue.
     */
    REFUSED("0A500", 1),
    NOT_ALLOWED("42501", 23),
    /** The statement has a syntax error, or refers to an object that does not exist. */
    SYNTAX("42000", 1),
    /** A value has a type that its column does not accept. */
    DATATYPE("22018", 20),
    /** SQLite would round a number, or the number does not fit into the requested type. */
    OUT_OF_RANGE("22003", 20),
    /** The client's way to store dates conflicts with the database's. */
    DATE_CLASS("55000", 1),
    /** The supplied values do not match the statement's parameters. */
    PARAMETERS("07001", 25),
    DISK("58030", 10),
    CORRUPT("XX001", 11),
    OTHER("HY000", 21);

    private final String sqlState;
    private final int code;

    Condition(String sqlState, int code) {
        this.sqlState = sqlState;
        this.code = code;
    }

    public String sqlState() {
        return sqlState;
    }

    /** Returns the corresponding primary result code of SQLite, or 0 if there is none. */
    public int code() {
        return code;
    }

    /** Returns the condition for a primary or extended result code of SQLite. */
    public static Condition of(int sqliteCode) {
        return switch (sqliteCode) {
            case 267 -> OTHER; // SQLITE_CORRUPT_VTAB: clients can cause it, and the file is intact
            case 275 -> CHECK; // extended SQLITE_CONSTRAINT codes: https://sqlite.org/rescode.html
            case 787 -> FOREIGN_KEY;
            case 1299 -> NOT_NULL;
            case 1555, 2067, 2579 -> UNIQUE; // primary key, unique index, rowid
            case 3091 -> DATATYPE; // a value of the wrong type for a column of a STRICT table
            default -> ofPrimary(sqliteCode & 0xff);
        };
    }

    private static Condition ofPrimary(int code) {
        return switch (code) {
            case 1 -> SYNTAX;
            case 4, 5, 6, 17 -> CONFLICT; // aborted, busy, locked, schema changed
            case 7 -> NO_MEMORY;
            case 8 -> READ_ONLY;
            case 9 -> CANCELLED;
            case 10, 14 -> DISK;
            case 11, 26 -> CORRUPT;
            case 13 -> NO_SPACE;
            case 18 -> TOO_LARGE;
            case 19 -> CONSTRAINT;
            case 20 -> DATATYPE;
            case 23 -> NOT_ALLOWED;
            case 25 -> PARAMETERS;
            default -> OTHER;
        };
    }
}
