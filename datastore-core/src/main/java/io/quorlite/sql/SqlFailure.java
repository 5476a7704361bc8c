package io.quorlite.sql;

/** What a database did not do. Carries no stack trace: most are a client's everyday. */
public final class SqlFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** What it means for whoever asked. */
    public enum Kind {
        /** SQLite's own answer to a statement; {@link #code} says which. */
        STATEMENT,
        /** Nothing that a replicated database does; the message names the way out. */
        REFUSED,
        /** Above a limit. */
        TOO_LARGE,
        /** The transaction is over, and nothing of it was kept: it is safe to repeat. */
        CONFLICT,
        /** The transaction is over since an earlier statement failed: nothing of it is left. */
        ENDED,
        /** The transaction is over, and may be kept now or later. */
        OUTCOME_UNKNOWN,
        /** The statement has to run in a round without others: never seen by clients. */
        ALONE,
        /** The statement was ended from outside; its transaction goes on without it. */
        CANCELLED,
        /** This member cannot serve the database. */
        UNAVAILABLE
    }

    /** SQLite's result codes for {@link #ofLimit}. */
    static final int NO_MEMORY = 7;

    static final int NO_SPACE = 13;

    private final Kind kind;
    private final int code;

    private SqlFailure(Kind kind, int code, String message) {
        super(message, null, false, false);
        this.kind = kind;
        this.code = code;
    }

    public SqlFailure(Kind kind, String message) {
        this(kind, 0, message);
    }

    /** @param code SQLite's extended result code */
    static SqlFailure ofStatement(int code, String message) {
        return new SqlFailure(Kind.STATEMENT, code, message);
    }

    /** Returns the failure of a statement that met a limit shared with other clients, and may succeed later. */
    static SqlFailure ofLimit(int code, String message) {
        return new SqlFailure(Kind.TOO_LARGE, code, message);
    }

    static SqlFailure refused(String message) {
        return new SqlFailure(Kind.REFUSED, message);
    }

    static SqlFailure conflict(String message) {
        return new SqlFailure(Kind.CONFLICT, message);
    }

    static SqlFailure notLeading() {
        return conflict("the leader changed; repeat the transaction");
    }

    static SqlFailure unknown() {
        return new SqlFailure(
                Kind.OUTCOME_UNKNOWN, "no answer from the log: the transaction may be kept, now or later");
    }

    static SqlFailure closedHere() {
        return new SqlFailure(Kind.UNAVAILABLE, "the database was closed on this member");
    }

    public static SqlFailure cancelled() {
        return new SqlFailure(Kind.CANCELLED, "the statement was ended before it was done");
    }

    static SqlFailure ended() {
        return new SqlFailure(Kind.ENDED, "a constraint has ended this transaction; begin another");
    }

    public Kind kind() {
        return kind;
    }

    /** SQLite's extended result code; 0 where the failure is not SQLite's. */
    public int code() {
        return code;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
