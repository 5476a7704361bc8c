package io.quorlite.jdbc.session;

/**
 * One client's conversation with one database.
 *
 * <p>One thread at a time uses it; {@link #cancel()}, {@link #inTransaction()} and {@link #close()} may be called by any.
 * Values are of SQLite's five storage classes and nothing else: null, {@link Long}, {@link Double}, {@link String},
 * {@code byte[]}.
 *
 * <p><b>All or nothing.</b> What one {@link #execute} runs, several statements or one with many sets of parameters, takes
 * effect as a whole or not at all: outside of a transaction it is one, inside it is undone up to where it began.
 *
 * <p><b>Transactions.</b> {@link #begin}, {@link #commit} and {@link #rollback} do what the statements {@code BEGIN},
 * {@code COMMIT}, {@code END} and {@code ROLLBACK} do, which a text may have, too; savepoints are statements. A transaction
 * that conflicts with others or loses its leader ends by itself: the call that meets it fails with
 * {@link Condition#CONFLICT}, nothing of the transaction is kept, and {@link #inTransaction()} is false from then on.
 */
public interface Session extends AutoCloseable {
    /** Runs a text; one result for each of its statements, set of parameters by set of parameters. */
    Results execute(Request request) throws SessionException;

    /** What a text's first statement wants and gives, without running it. */
    Description describe(String sql) throws SessionException;

    /**
     * The next rows of a result.
     *
     * @param cursor from the page before
     * @param rows how many at most; there are fewer where they are large
     */
    Page fetch(long cursor, int rows) throws SessionException;

    /** The rest of a result is not wanted. An unknown cursor is none too many. */
    void discard(long cursor);

    /** Begins a transaction. What may be answered together with the next call, may also fail there. */
    void begin(Transaction transaction) throws SessionException;

    /**
     * Ends the transaction and keeps it; nothing to do where there is none.
     *
     * @throws SessionException with {@link Condition#CONFLICT}: nothing was kept, and it is safe to repeat; with
     *     {@link Condition#OUTCOME_UNKNOWN}: it may have been kept, or still be
     */
    void commit() throws SessionException;

    /** Ends the transaction and keeps nothing of it; nothing to do where there is none. */
    void rollback() throws SessionException;

    /** Whether a transaction is open, as of the last answer. Asks nobody. */
    boolean inTransaction();

    /**
     * Ends what another thread runs here, which then fails with {@link Condition#CANCELLED}; its transaction goes on without
     * that statement. Does nothing where nothing runs. What has come in runs, also before SQLite has begun with it.
     */
    void cancel();

    /** Whether the database answers within so many milliseconds; 0 is no limit. Never throws. */
    boolean answers(int timeoutMillis);

    /**
     * From now on the session closes itself where an answer takes longer; 0 is no limit. The call fails with {@link
     * Condition#OUTCOME_UNKNOWN}, or {@link Condition#UNREACHABLE} where nothing of it is kept. For who is in the same process there is no
     * network to wait for, and this does nothing.
     */
    default void giveUpAfter(int millis) {}

    /**
     * Returns whether the session is permanently unusable: a response took longer than {@link #giveUpAfter} allows, the
     * connection to the node is lost, or the embedded database is closed. A leader change does not have that effect.
     */
    default boolean gaveUp() {
        return false;
    }

    /** Ends cursors, and rolls back what is open. Never throws, and may be called again. */
    @Override
    void close();
}
