package io.quorlite.jdbc.internal;

import io.quorlite.common.internal.ThreadTag;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.DriverPragma;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.jdbc.session.internal.SqlText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state of one JDBC connection, which enforces JDBC's transaction rules on top of a {@link Session}.
 * Without auto-commit, the first statement begins a transaction. If a failure aborts a transaction, the application
 * must roll back before it continues; otherwise the remaining statements would be committed without the earlier ones.
 * Threads that share a connection block each other, except in {@link #cancel} and {@link #close}.
 */
public final class TransactionState {
    /**
     * Not a monitor: before JDK 24, a virtual thread that waits inside a monitor keeps its carrier thread, which the
     * holder of the write lock may need.
     */
    private final ReentrantLock lock = new ReentrantLock();

    private final Session session;
    private final ConnectionDates dates;
    private final TransactionSettings settings;

    /**
     * Whether an earlier part of the current SQL string may have committed changes. The driver splits a string at the
     * pragmas that it handles itself, and executes the parts separately.
     */
    private boolean partlyCommitted;

    private boolean autoCommit = true;

    /**
     * Whether {@code setSavepoint()} began the open transaction. Auto-commit mode is suspended until that transaction
     * ends.
     */
    private boolean begunBySavepoint;
    /** Whether the application expects a transaction to be open. */
    private boolean begun;
    /**
     * The failure that aborted the current transaction, kept until the application commits or rolls back; null if the
     * transaction is not aborted.
     */
    private @Nullable SessionException abortCause;

    /** The number of transactions that the application has committed or rolled back on this connection. */
    private long endedCount;
    /** The number of savepoints created in the current transaction. */
    private int savepoints;

    /** The failure that made the driver close this connection; null if no failure has closed it. */
    private volatile @Nullable SessionException broken;

    /** The ID of the thread that ran the latest statement. */
    private long threadId;

    /** The {@link ThreadTag} of the latest request, or an empty string. */
    private String tag = "";

    /** A failure of {@link #tagIfOpen} that the application has not seen yet. */
    private @Nullable SessionException unreported;

    private volatile boolean closed;
    private volatile @Nullable Object running;

    public TransactionState(Session session, Transaction next, ConnectionDates dates) {
        this.dates = dates;
        this.session = session;
        this.settings = new TransactionSettings(session, next);
    }

    /**
     * Executes an SQL string.
     *
     * @param statement the calling JDBC statement; only its {@code cancel()} can cancel this execution
     * @param rowids whether to return the rowids of inserted rows
     */
    Results execute(
            Object statement,
            String sql,
            List<@Nullable Object[]> parameters,
            int pageRows,
            int timeoutMillis,
            boolean rowids)
            throws SQLException {
        lock.lock();
        try {
            List<SqlText> texts = SqlText.split(sql);
            if (abortCause != null && !texts.isEmpty() && endsAbortedTransaction(texts.get(0))) {
                List<Result> results = new ArrayList<>(List.of(new Result(null, 0, null)));
                String rest = texts.stream().skip(1).map(SqlText::sql).collect(Collectors.joining("\n;\n"));
                if (!rest.isEmpty()) {
                    results.addAll(execute(statement, rest, parameters, pageRows, timeoutMillis, rowids)
                            .all());
                }
                return new Results(results);
            }
            boolean expectsOpenTransaction = !autoCommit || isOpenAfter(texts, begun);
            Request.Dates stated = dates.unwrap(parameters);
            Function<String, Request> requests = text -> new Request(
                    tag.isEmpty() ? text : tag + text,
                    parameters,
                    pageRows,
                    timeoutMillis,
                    settings.effective(),
                    rowids,
                    stated);
            return call(statement, expectsOpenTransaction, () -> {
                if (DriverPragma.isIn(texts)) {
                    return executeAroundPragmas(sql, requests);
                }
                prepareForStatement(sql);
                return session.execute(requests.apply(sql));
            });
        } finally {
            lock.unlock();
        }
    }

    /**
     * Handles a {@code COMMIT}, {@code BEGIN} or {@code ROLLBACK} statement that the application runs after its
     * transaction was aborted. Returns true if the statement was a rollback, which this method has then performed.
     */
    private boolean endsAbortedTransaction(SqlText text) throws SQLException {
        if (text.commits()) {
            commit(); // throws the failure that aborted the transaction
        }
        if (autoCommit && text.verb().equals("BEGIN")) {
            abortCause = null;
        }
        boolean rollsBack = text.rollsBack();
        if (rollsBack) {
            rollback();
        }
        return rollsBack;
    }

    /** Returns whether the application expects a transaction to be open after these statements. */
    private static boolean isOpenAfter(List<SqlText> texts, boolean open) {
        boolean after = open || texts.size() == 1 && texts.get(0).verb().equals("SAVEPOINT");
        for (SqlText text : texts) {
            after = text.verb().equals("BEGIN") || after && !text.commits() && !text.rollsBack();
        }
        return after;
    }

    /**
     * Executes an SQL string that contains a {@link DriverPragma}. The driver handles these pragmas itself, and splits
     * the string at them. The statements of each remaining part go to the database as one atomic request.
     */
    private Results executeAroundPragmas(String sql, Function<String, Request> requests) throws SessionException {
        List<Result> results = new ArrayList<>();
        List<String> part = new ArrayList<>();
        partlyCommitted = false;
        for (SqlText text : SqlText.split(sql)) {
            DriverPragma pragma = DriverPragma.of(text);
            if (pragma == null) {
                part.add(text.sql());
                continue;
            }
            results.addAll(executeStatements(part, requests));
            part.clear();
            results.add(settings.execute(pragma, autoCommit));
        }
        results.addAll(executeStatements(part, requests));
        return new Results(results);
    }

    private List<Result> executeStatements(List<String> texts, Function<String, Request> requests)
            throws SessionException {
        if (texts.isEmpty()) {
            return List.of();
        }
        String sql = String.join("\n;\n", texts);
        prepareForStatement(sql);
        Request request = requests.apply(sql);
        boolean mayCommit =
                RequestEffects.mayCommit(request, session.inTransaction(), !begunBySavepoint && !autoCommit);
        try {
            List<Result> results = session.execute(request).all();
            partlyCommitted |= mayCommit;
            return results;
        } catch (SessionException e) {
            throw partlyCommitted ? RequestEffects.afterPartialCommit(e) : e;
        }
    }

    Page fetch(Object statement, long cursor, int rows) throws SQLException {
        lock.lock();
        try {
            return call(statement, () -> session.fetch(cursor, rows));
        } finally {
            lock.unlock();
        }
    }

    Description describe(String sql) throws SQLException {
        lock.lock();
        try {
            List<SqlText> texts = SqlText.split(sql);
            DriverPragma pragma = texts.isEmpty() ? null : DriverPragma.of(texts.get(0));
            return call(this, () -> pragma == null ? session.describe(sql) : pragma.description());
        } finally {
            lock.unlock();
        }
    }

    void discard(long cursor) {
        lock.lock();
        try {
            if (!closed && cursor != Page.END) {
                session.discard(cursor);
            }
        } finally {
            lock.unlock();
        }
    }

    void cancel(Object statement) {
        if (running == statement) {
            session.cancel();
        }
    }

    void commit() throws SQLException {
        lock.lock();
        try {
            requireOpenToEnd();
            SessionException failure = abortCause;
            abortCause = null;
            if (failure != null) {
                end();
                throw SqlExceptions.of(closeIfBroken(failure));
            }
            if (autoCommit && !session.inTransaction()) {
                throw SqlExceptions.of(Condition.OTHER, "cannot commit: the connection is in auto-commit mode");
            }
            end();
            call(this, () -> {
                session.commit();
                return true;
            });
        } finally {
            lock.unlock();
        }
    }

    void rollback() throws SQLException {
        lock.lock();
        try {
            requireOpenToEnd();
            if (session.gaveUp()) {
                // The transaction is already gone, but the rollback must still fail: a connection pool takes a
                // successful
                // rollback as proof that the connection is usable.
                throw SqlExceptions.of(closeIfBroken(connectionLost()));
            }
            if (autoCommit && abortCause == null && !session.inTransaction()) {
                throw SqlExceptions.of(Condition.OTHER, "cannot roll back: the connection is in auto-commit mode");
            }
            abortCause = null;
            end();
            call(this, () -> {
                session.rollback();
                return true;
            });
        } finally {
            lock.unlock();
        }
    }

    /**
     * Checks that the connection is open before a commit or rollback. If an unknown outcome or a suspect statement
     * closed the connection, throws that error again instead of "connection closed". Frameworks roll back after a
     * failed commit and report only the rollback's error, so any other error would hide that a retry is unsafe.
     */
    private void requireOpenToEnd() throws SQLException {
        SessionException cause = broken;
        if (cause != null && (cause.is(Condition.OUTCOME_UNKNOWN) || cause.is(Condition.SUSPECT_STATEMENT))) {
            throw SqlExceptions.of(cause);
        }
        requireOpen();
    }

    /**
     * Returns the exception to throw for {@code failure}, and closes the connection if its session is permanently
     * unusable. Whenever it closes the connection, the returned exception has an SQLState of class 08 or 57P02, which
     * makes pools evict the connection. A statement's own error is returned unchanged, and the next call reports the
     * lost connection.
     */
    private SessionException closeIfBroken(SessionException failure) {
        if (!session.gaveUp()) {
            return failure;
        }
        SessionException reported = failure;
        if (failure.is(Condition.CONFLICT) || failure.is(Condition.CANCELLED)) {
            // these two SQLStates would tell the application that the connection is still usable
            reported = connectionLost();
            reported.initCause(failure);
        } else if (!failure.sqlState().startsWith("08") && !failure.is(Condition.SUSPECT_STATEMENT)) {
            return failure; // report the statement's own error now; the next call reports the lost connection
        }
        broken = reported;
        session.close();
        return reported;
    }

    private static SessionException connectionLost() {
        return new SessionException(
                Condition.UNREACHABLE,
                "the connection to the database was lost, and its open transaction was rolled back; open"
                        + " a new connection");
    }

    private void end() {
        begun = false;
        begunBySavepoint = false;
        endedCount++;
        savepoints = 0;
    }

    /** Returns a number that identifies the current transaction on this connection. */
    long transaction() {
        lock.lock();
        try {
            return endedCount;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the number from which the next savepoint's SQL name is derived. Numbers restart in each transaction, so
     * that the same SQL strings recur and the database can reuse its prepared statements.
     */
    int nextSavepoint() {
        lock.lock();
        try {
            begunBySavepoint |= autoCommit && !session.inTransaction();
            return ++savepoints;
        } finally {
            lock.unlock();
        }
    }

    boolean autoCommit() {
        lock.lock();
        try {
            return autoCommit && !begunBySavepoint;
        } finally {
            lock.unlock();
        }
    }

    /** Sets the auto-commit mode. Enabling it commits the open transaction. */
    void autoCommit(boolean on) throws SQLException {
        lock.lock();
        try {
            requireOpen();
            if (on && !autoCommit() && (abortCause != null || session.inTransaction())) {
                commit();
            }
            autoCommit = on;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the settings, such as read-only mode and read consistency, with which this connection's next transaction
     * will begin.
     */
    Transaction next() {
        lock.lock();
        try {
            return settings.next();
        } finally {
            lock.unlock();
        }
    }

    void next(Transaction transaction) throws SQLException {
        lock.lock();
        try {
            requireOpen();
            settings.next(transaction);
        } finally {
            lock.unlock();
        }
    }

    boolean isValid(int timeoutMillis) {
        lock.lock();
        try {
            if (closed()) {
                return false;
            }
            boolean responsive = session.answers(timeoutMillis);
            if (session.gaveUp()) {
                var unused = closeIfBroken(connectionLost());
                return false;
            }
            if (begun && abortCause == null && !session.inTransaction()) {
                abortCause = new SessionException(
                        Condition.CONFLICT, "the database no longer has this transaction open; nothing was committed");
            }
            return responsive;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether the application has closed the connection, or a call has reported that the connection is lost.
     */
    boolean closed() {
        return closed || broken != null;
    }

    void close() {
        closed = true;
        session.close();
    }

    ConnectionDates dates() {
        return dates;
    }

    /** Throws if the database would reject a date of this connection. Does not begin a transaction. */
    void requireDatesAccepted() throws SQLException {
        lock.lock();
        try {
            call(this, () -> session.execute(dates.probe(settings.effective())));
        } finally {
            lock.unlock();
        }
    }

    Session session() {
        return session;
    }

    void requireOpen() throws SQLException {
        if (closed()) {
            SessionException cause = broken;
            throw SqlExceptions.of(
                    Condition.CLOSED,
                    cause == null
                            ? "the connection is closed"
                            : "the connection was closed by an earlier error: " + cause.getMessage());
        }
    }

    /** Tags the transaction that the current thread has open on this connection. Returns false if there is none. */
    boolean tagIfOpen(Supplier<String> threadTag) {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            boolean open = threadId == Thread.currentThread().getId()
                    && !closed()
                    && !settings.next().readOnly()
                    && session.inTransaction();
            if (open && tag.isEmpty()) {
                tag = threadTag.get();
                session.execute(Request.of(tag));
            }
            return open;
        } catch (SessionException e) {
            if (!session.inTransaction()) {
                abortCause = e;
                unreported = e;
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void prepareForStatement(String sql) throws SessionException {
        SessionException unseen = unreported;
        unreported = null;
        if (unseen != null && abortCause != null) {
            throw unseen;
        }
        if (abortCause != null) {
            SessionException failure = new SessionException(
                    Condition.TRANSACTION_FAILED,
                    "the transaction was aborted; call rollback() or run ROLLBACK to continue. Cause: "
                            + abortCause.getMessage());
            failure.initCause(abortCause);
            throw failure;
        }
        boolean mayLock = !settings.next().readOnly()
                && (!autoCommit || begun || !SqlText.split(sql).stream().allMatch(SqlText::onlyReads));
        threadId = Thread.currentThread().getId();
        tag = mayLock ? ThreadTransactions.beforeWrite(this) : "";
        if (!autoCommit) {
            begun = true;
            if (!session.inTransaction()) {
                Transaction opened = settings.effective();
                if (tag.isEmpty() || opened.readOnly()) {
                    session.begin(opened);
                } else {
                    session.execute(Request.of(tag + (opened.immediate() ? "BEGIN IMMEDIATE" : "BEGIN"))
                            .in(opened));
                }
            }
        }
    }

    private interface Call<T> {
        T run() throws SessionException;
    }

    private <T> T call(Object statement, Call<T> call) throws SQLException {
        return call(statement, begun, call);
    }

    /**
     * Runs a call on the session. If the call fails, the database may roll back the transaction. If the application
     * still expects that transaction to be open, this method marks it as aborted.
     *
     * @param expectsOpenTransaction whether the application expects a transaction to be open after the call
     */
    private <T> T call(Object statement, boolean expectsOpenTransaction, Call<T> call) throws SQLException {
        requireOpen();
        running = statement;
        try {
            return call.run();
        } catch (SessionException e) {
            if (expectsOpenTransaction && abortCause == null && !session.inTransaction()) {
                abortCause = e;
            }
            throw SqlExceptions.of(closeIfBroken(e));
        } finally {
            running = null;
            begun = session.inTransaction();
            if (begunBySavepoint && !begun && abortCause == null) {
                end();
            }
        }
    }
}
