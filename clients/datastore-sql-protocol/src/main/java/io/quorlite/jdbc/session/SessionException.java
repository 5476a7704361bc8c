package io.quorlite.jdbc.session;

/** The failure of a {@link Session} call. For an error from SQLite, the message is SQLite's own. */
public final class SessionException extends Exception {
    private final String sqlState;
    private final int code;
    private final boolean leaderChange;

    /**
     * Creates an exception from a raw SQLState, as received over the network. A newer server may send a state that
     * {@link Condition} does not list.
     *
     * @param code SQLite's primary result code; 0 if the failure has none
     */
    public SessionException(String sqlState, int code, String message) {
        this(sqlState, code, message, false);
    }

    private SessionException(String sqlState, int code, String message, boolean leaderChange) {
        super(message);
        this.leaderChange = leaderChange;
        this.sqlState = sqlState;
        this.code = code;
    }

    public SessionException(Condition condition, String message) {
        this(condition.sqlState(), condition.code(), message);
    }

    /** Creates the exception for an SQLite error with a primary or extended result code. */
    public static SessionException ofSqlite(int resultCode, String message) {
        return new SessionException(Condition.of(resultCode).sqlState(), resultCode & 0xff, message);
    }

    /** Creates the exception for a transaction that a leader change has rolled back. */
    public static SessionException ofLeaderChange(String message) {
        return new SessionException(Condition.CONFLICT.sqlState(), Condition.CONFLICT.code(), message, true);
    }

    /** Returns whether this is a conflict that a leader change has caused. */
    public boolean isLeaderChange() {
        return leaderChange;
    }

    public String sqlState() {
        return sqlState;
    }

    /** Returns SQLite's primary result code, or 0 if the failure has none. */
    public int code() {
        return code;
    }

    public boolean is(Condition condition) {
        return sqlState.equals(condition.sqlState());
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
