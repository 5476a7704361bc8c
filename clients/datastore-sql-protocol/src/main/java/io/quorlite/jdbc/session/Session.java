package io.quorlite.jdbc.session;

/**
 * One client's session with one database.
 *
 * <p>One thread at a time may use it, but any thread may call {@link #cancel()}, {@link #inTransaction()} and
 * {@link #close()}. Values are limited to SQLite's five storage classes: null, {@link Long}, {@link Double},
 * {@link String} and {@code byte[]}. A TEXT value that is not valid UTF-8 is returned as {@code byte[]}. The JDBC
 * driver also passes decimals as parameters, in an internal type.
 *
 * <p><b>Atomicity.</b> Each {@link #execute} is atomic, even with several statements or parameter sets. Outside a
 * transaction it runs as one transaction. Inside a transaction, a failure rolls back to the start of the call.
 *
 * <p><b>Transactions.</b> {@link #begin}, {@link #commit} and {@link #rollback} are equivalent to the statements
 * {@code BEGIN}, {@code COMMIT} (or {@code END}) and {@code ROLLBACK}, which may also be executed as SQL. Savepoints
 * exist only as SQL. A transaction that conflicts with another or loses its leader is rolled back automatically. The
 * call that detects this fails with {@link Condition#CONFLICT}, and {@link #inTransaction()} is false afterwards.
 */
public interface Session extends AutoCloseable {
    /** Executes an SQL string. Returns one result for each statement and parameter set, ordered by parameter set. */
    Results execute(Request request) throws SessionException;

    /** Describes the parameters and columns of the first statement in {@code sql}, without running it. */
    Description describe(String sql) throws SessionException;

    /**
     * Returns the next page of a result.
     *
     * @param cursor the cursor from the previous page
     * @param rows the maximum number of rows; fewer are returned if they are large
     */
    Page fetch(long cursor, int rows) throws SessionException;

    /** Closes a cursor. An unknown cursor is ignored. */
    void discard(long cursor);

    /** Begins a transaction. An implementation may defer this to the next call, which then reports any failure. */
    void begin(Transaction transaction) throws SessionException;

    /**
     * Commits the transaction, if one is open.
     *
     * @throws SessionException with {@link Condition#CONFLICT} if the transaction was rolled back and is safe to retry,
     *     or with {@link Condition#OUTCOME_UNKNOWN} if it may have been committed or may still be
     */
    void commit() throws SessionException;

    /** Rolls back the transaction, if one is open. */
    void rollback() throws SessionException;

    /** Returns whether a transaction is open, as of the last response. Does not contact the database. */
    boolean inTransaction();

    /**
     * Cancels the call that another thread is running, if any. That call fails with {@link Condition#CANCELLED}, and
     * its transaction remains open. A call counts as running as soon as it is received, even before SQLite starts it.
     */
    void cancel();

    /** Returns whether the database responds within the timeout, where 0 means no limit. Never throws. */
    boolean answers(int timeoutMillis);

    /**
     * Sets the network timeout, where 0 means no limit. If a response takes longer, the session closes itself. The
     * waiting call then fails with {@link Condition#OUTCOME_UNKNOWN} if it may have committed, and otherwise with
     * {@link Condition#SUSPECT_STATEMENT}, or with {@link Condition#UNREACHABLE} if it ran no SQL. Has no effect on an
     * in-process session.
     */
    default void giveUpAfter(int millis) {}

    /**
     * Returns whether the session is permanently unusable: a response exceeded the network timeout
     * ({@link #giveUpAfter}), the connection to the node is lost, or the member has closed the database, as for a
     * restore or a snapshot. A session remains usable after a leader change, unless it {@linkplain #hasConnectionState
     * has connection state}.
     */
    default boolean gaveUp() {
        return false;
    }

    /**
     * Returns whether the session has TEMP objects or changed connection pragmas, as of the last response. This state
     * exists only on the leader. If it is lost, the session becomes unusable; see {@link #gaveUp}.
     */
    default boolean hasConnectionState() {
        return false;
    }

    /** Closes all cursors and rolls back the open transaction. Idempotent; never throws. */
    @Override
    void close();
}
