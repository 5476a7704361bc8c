package io.quorlite.internal.sql.common;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.internal.RequestEffects;
import org.sqlite.SQLiteErrorCode;

/**
 * The failure of an SQL statement or transaction. It has no stack trace, because most failures are routine client
 * errors.
 */
public final class SqlFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** The category of a failure, which tells the client the state of its transaction. */
    public enum Kind {
        /** SQLite rejected the statement; {@link #code} has the result code. */
        STATEMENT,
        /** A replicated database does not support the statement. The message suggests an alternative. */
        REFUSED,
        /** A size or resource limit was exceeded. */
        TOO_LARGE,
        /** The transaction was rolled back, and is safe to retry. */
        CONFLICT,
        /** The transaction had already been rolled back because an earlier statement failed. */
        ENDED,
        /** The transaction may have been committed, or may still be committed later. */
        OUTCOME_UNKNOWN,
        /** An internal signal that the call must run again, first in a new commit group. Clients never see it. */
        NEW_GROUP,
        /** The statement was cancelled or timed out. Its transaction remains open. */
        CANCELLED,
        /**
         * The statement hung or broke this member's replica. Its transaction was rolled back, and must not be repeated.
         */
        SUSPECT,
        /** This member cannot serve the database. */
        UNAVAILABLE
    }

    /** SQLite's result code {@code SQLITE_NOMEM}, reported if a statement exceeds a shared memory limit. */
    static final int NO_MEMORY = 7;

    /** SQLite's result code {@code SQLITE_FULL}, reported if a statement exceeds the limit on temporary files. */
    static final int NO_SPACE = 13;

    private final Kind kind;
    private final int code;
    private final Condition refusal;
    private boolean leaderChange;

    private SqlFailure(Kind kind, int code, String message) {
        this(kind, code, Condition.REFUSED, message);
    }

    private SqlFailure(Kind kind, int code, Condition refusal, String message) {
        super(message, null, false, false);
        this.kind = kind;
        this.code = code;
        this.refusal = refusal;
    }

    public SqlFailure(Kind kind, String message) {
        this(kind, 0, message);
    }

    /**
     * Returns the failure of a statement that SQLite rejected.
     *
     * @param code SQLite's extended result code
     */
    public static SqlFailure ofStatement(int code, String message) {
        return new SqlFailure(Kind.STATEMENT, code, message);
    }

    /** Returns the failure of a statement that exceeded a limit shared with other clients, and may succeed later. */
    static SqlFailure ofLimit(int code, String message) {
        return new SqlFailure(Kind.TOO_LARGE, code, message);
    }

    public static SqlFailure refused(String message) {
        return new SqlFailure(Kind.REFUSED, message);
    }

    /** Returns the failure of a rejected statement, which the client sees as {@code condition}. */
    public static SqlFailure refused(Condition condition, String message) {
        return new SqlFailure(Kind.REFUSED, 0, condition, message);
    }

    public static SqlFailure conflict(String message) {
        return new SqlFailure(Kind.CONFLICT, message);
    }

    public static SqlFailure leaderChanged() {
        return leaderChanged("");
    }

    /** Returns a conflict that a leader change has caused. A follower of the previous release needs its first words. */
    public static SqlFailure leaderChanged(String detail) {
        SqlFailure conflict = conflict("the leader changed" + detail + "; retry the transaction");
        conflict.leaderChange = true;
        return conflict;
    }

    public boolean isLeaderChange() {
        return leaderChange;
    }

    public static SqlFailure unknown() {
        return new SqlFailure(
                Kind.OUTCOME_UNKNOWN,
                "the outcome of the transaction is unknown because its replication was not confirmed; it"
                        + " may have been committed, or may still be committed later");
    }

    /** Returns the failure of a statement that has harmed this member in the way that {@code cause} describes. */
    public static SqlFailure suspect(String cause) {
        return new SqlFailure(
                Kind.SUSPECT, cause + "; the transaction was rolled back, but " + RequestEffects.SUSPICION);
    }

    public static SqlFailure databaseClosed() {
        return new SqlFailure(Kind.UNAVAILABLE, "the database was closed on this member");
    }

    public static SqlFailure readOnly() {
        return ofStatement(SQLiteErrorCode.SQLITE_READONLY.code, "cannot write in a read-only transaction");
    }

    public static SqlFailure connectionStateLost() {
        return new SqlFailure(
                Kind.UNAVAILABLE,
                "this connection has lost its TEMP objects and settings, for example because the leader changed; open a new connection");
    }

    public static SqlFailure cancelled() {
        return new SqlFailure(Kind.CANCELLED, "the statement was cancelled or timed out");
    }

    public static SqlFailure ended() {
        return new SqlFailure(Kind.ENDED, "an earlier error rolled back this transaction; begin a new one");
    }

    public static SqlFailure newGroup() {
        return new SqlFailure(Kind.NEW_GROUP, "the transaction must run first in a commit group");
    }

    /** Returns whether a failure of this kind always ends the transaction. */
    public boolean endsTransaction() {
        return switch (kind) {
            case CONFLICT, ENDED, OUTCOME_UNKNOWN, SUSPECT, UNAVAILABLE -> true;
            default -> false;
        };
    }

    public Kind kind() {
        return kind;
    }

    /** Returns SQLite's extended result code, or 0 if the failure has none. */
    public int code() {
        return code;
    }

    /** Returns the condition that the client sees for a failure of the kind {@link Kind#REFUSED}. */
    public Condition refusal() {
        return refusal;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
