package io.quorlite.internal.sql.session;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.statement.SqlResult;
import io.quorlite.internal.sql.statement.SqlRows;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.jdbc.session.internal.ChangePoll;
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.jdbc.session.internal.SqlText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC driver's session with a database on this member. A lock admits one operation at a time: a client's call, the
 * idle timeout's cleanup, or {@link #close}, which cancels a running call.
 */
public final class LocalSession implements Session {
    private static final Set<String> CONTROL = Set.of("BEGIN", "COMMIT", "END", "ROLLBACK");

    /**
     * The transaction settings of the query that tests whether a session is still valid. A stale read, so that the
     * session counts as valid even while there is no leader.
     */
    private static final Transaction VALIDITY_CHECK =
            Transaction.DEFERRED.readOnly(true).reads(ReadLevel.STALE);

    private static final int CANCEL_RETRY_MILLIS = 10;

    private static final String WAL_TOO_LARGE =
            "the read was aborted, because it kept the database's WAL above its limit"
                    + " while other clients wrote; retry it, and read faster or in smaller parts";

    private final TransactionRunner session;
    private final ReadBarrier barrier;
    private final StatementTimeout timeout;
    private final OpenSessions all;
    private final OpenCursors cursors;
    private final SessionChanges changes;
    private final RequestSavepoint savepoint;
    private final SessionMemory.Account account;
    private final ReentrantLock calls = new ReentrantLock(); // guards the non-volatile fields
    private ReadLevel level = ReadLevel.LINEARIZABLE;
    private @Nullable SqlFailure pendingAbort; // why the transaction was aborted; reported on the next call
    private boolean partlyCommitted; // whether an earlier statement of the running request may have committed changes
    private long idleSinceNanos = System.nanoTime();
    private volatile boolean inTransaction;
    private volatile boolean blocksWal; // whether this session's reads keep the WAL too large and must end
    private volatile boolean ended; // whether the database has closed this session
    private volatile boolean closed; // whether the client has closed this session

    private LocalSession(
            Function<ReadBarrier, TransactionRunner> sessions,
            ReadBarrier barrier,
            ScheduledExecutorService timer,
            OpenSessions openSessions,
            TableChanges changes) {
        this.barrier = barrier;
        this.all = openSessions;
        this.session = sessions.apply(new LevelBarrier());
        this.timeout = new StatementTimeout(timer, session::cancel);
        this.changes = new SessionChanges(changes, barrier, session.waits());
        this.cursors = new OpenCursors(session::read);
        this.savepoint = new RequestSavepoint(session);
        this.account = openSessions.memory().open();
        session.setAccount(account);
        session.onWalTooLarge(this::abortReads);
    }

    /**
     * Requests that the session's reads be aborted, because they keep the WAL too large. The running call, the next
     * call or a background thread then aborts them. Does not block.
     */
    private void abortReads() {
        blocksWal = true;
        session.cancel();
        all.expireIdle(OpenSessions.IDLE_NANOS_MAX);
    }

    /**
     * Opens a session and registers it in {@code openSessions}.
     *
     * @param sessions creates the underlying {@link TransactionRunner}, given the read barrier that it should use
     * @param barrier blocks a linearizable read until this member has applied the leader's commit index
     * @param timer schedules statement timeouts and idle checks
     * @param openSessions the registry that holds the session until it is closed
     */
    public static LocalSession open(
            Function<ReadBarrier, TransactionRunner> sessions,
            ReadBarrier barrier,
            ScheduledExecutorService timer,
            OpenSessions openSessions,
            TableChanges changes)
            throws SessionException {
        LocalSession opened = new LocalSession(sessions, barrier, timer, openSessions, changes);
        try {
            openSessions.add(opened, timer);
        } catch (SqlFailure closed) {
            throw exception(closed);
        }
        return opened;
    }

    /**
     * A barrier that makes a linearizable read wait until this member has applied all writes committed so far. Reads at
     * other consistency levels do not wait. They still see the session's own writes, because this member applies a
     * write before acknowledging it.
     */
    private final class LevelBarrier implements ReadBarrier {
        @Override
        public void await() throws SqlFailure {
            if (level == ReadLevel.LINEARIZABLE) {
                barrier.await();
            }
        }

        @Override
        public Confirmation begin() throws SqlFailure {
            return level == ReadLevel.LINEARIZABLE ? barrier.begin() : Confirmation.NOT_NEEDED;
        }
    }

    /** An operation that runs under the session's lock. */
    private interface Call<T> {
        T run() throws SqlFailure, SessionException;
    }

    private <T> T call(int timeoutMillis, Call<T> call) throws SessionException {
        boolean succeeded = false;
        calls.lock();
        try {
            partlyCommitted = false;
            if (blocksWal) {
                abort(WAL_TOO_LARGE);
            }
            requireOpen();
            T result = timeoutMillis > 0 ? limited(timeoutMillis, call) : call.run();
            succeeded = true;
            return result;
        } catch (SqlFailure failure) {
            if (failure.kind() == SqlFailure.Kind.CANCELLED && (ended || blocksWal)) {
                // This member cancelled the call. CANCELLED would tell the client that its transaction continues.
                SqlFailure reason = ended ? SqlFailure.databaseClosed() : SqlFailure.conflict(WAL_TOO_LARGE);
                abort(reason.getMessage());
                pendingAbort = null;
                throw reported(reason);
            }
            throw reported(failure);
        } finally {
            inTransaction = session.inTransaction();
            if (!inTransaction) {
                cursors.endOfTransaction(succeeded);
            }
            releaseMemory();
            idleSinceNanos = System.nanoTime();
            calls.unlock();
        }
    }

    /**
     * Reduces this session's memory reservation to what its transaction and open cursors still hold. This releases the
     * memory of result rows that were returned to the client or discarded.
     */
    private void releaseMemory() {
        account.settle(session.heldBytes() + (cursors.isEmpty() ? 0 : cursors.bytes()));
    }

    private <T> T limited(int timeoutMillis, Call<T> call) throws SqlFailure, SessionException {
        timeout.begin(timeoutMillis);
        try {
            return call.run();
        } finally {
            timeout.end();
        }
    }

    private void requireOpen() throws SqlFailure, SessionException {
        if (closed) {
            throw new SessionException(Condition.CLOSED, "the session is closed");
        }
        SqlFailure reason = pendingAbort;
        if (reason != null) {
            pendingAbort = null;
            throw reason;
        }
        if (ended) {
            throw SqlFailure.databaseClosed();
        }
    }

    /**
     * Returns the error of the running call. A request that has committed a part of its changes is not safe to retry.
     */
    private SessionException reported(SqlFailure failure) {
        SessionException error = exception(failure);
        return partlyCommitted ? RequestEffects.afterPartialCommit(error) : error;
    }

    private static SessionException exception(SqlFailure failure) {
        String message = failure.getMessage();
        return switch (failure.kind()) {
            case STATEMENT -> SessionException.ofSqlite(failure.code(), message);
            case REFUSED -> new SessionException(failure.refusal(), message);
            case TOO_LARGE ->
                failure.code() == 0
                        ? new SessionException(Condition.TOO_LARGE, message)
                        : SessionException.ofSqlite(failure.code(), message);
            case CONFLICT, ENDED, NEW_GROUP ->
                failure.isLeaderChange()
                        ? SessionException.ofLeaderChange(message)
                        : new SessionException(Condition.CONFLICT, message);
            case OUTCOME_UNKNOWN -> new SessionException(Condition.OUTCOME_UNKNOWN, message);
            case CANCELLED -> new SessionException(Condition.CANCELLED, message);
            case SUSPECT -> new SessionException(Condition.SUSPECT_STATEMENT, message);
            case UNAVAILABLE -> new SessionException(Condition.UNREACHABLE, message);
        };
    }

    @Override
    public Results execute(Request request) throws SessionException {
        if (ChangePoll.is(request)) {
            if (inTransaction) {
                throw new SessionException(
                        Condition.REFUSED, "cannot wait for changes inside a transaction; commit or roll back first");
            }
            return call(request.timeoutMillis(), () -> changes.poll(ChangePoll.of(request)));
        }
        List<SqlText> texts = SqlText.split(request.sql());
        return call(request.timeoutMillis(), () -> {
            session.setDates(request.dates());
            if (inTransaction) {
                session.setReturnRowids(request.rowids());
                return isOneStep(texts, request) ? run(texts, request) : inSavepoint(texts, request);
            }
            use(request.transaction());
            session.setBufferResults(texts.size() * request.parameters().size() > 1);
            try {
                Results results = isOneStep(texts, request) ? run(texts, request) : inTransaction(texts, request);
                if (!session.inTransaction()) {
                    cursors.outliveTransaction();
                }
                return results;
            } finally {
                session.setBufferResults(false);
                if (!session.inTransaction()) {
                    use(Transaction.DEFERRED);
                }
            }
        });
    }

    private void use(Transaction transaction) {
        level = transaction.reads();
        session.setReadOnly(transaction.readOnly());
        session.setForeignKeysOff(!transaction.foreignKeys());
        session.setGuardDrops(transaction.foreignKeys() && transaction.guardDrops());
        session.setRestricted(transaction.restricted());
    }

    /**
     * Returns whether a request can run without a transaction or savepoint around it to make it atomic: it executes at
     * most one statement once, or contains its own BEGIN, COMMIT or ROLLBACK.
     */
    private static boolean isOneStep(List<SqlText> texts, Request request) {
        return texts.size() * request.parameters().size() <= 1
                || texts.stream().anyMatch(text -> CONTROL.contains(text.verb()));
    }

    private Results inTransaction(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        session.begin(locksAtStart(request.transaction()));
        boolean done = false;
        try {
            Results results = run(texts, request);
            done = true;
            return results;
        } finally {
            if (done) {
                session.commit();
            } else {
                session.rollback();
            }
        }
    }

    private static boolean locksAtStart(Transaction transaction) {
        return transaction.immediate() && !transaction.readOnly();
    }

    private Results inSavepoint(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        savepoint.begin(texts);
        boolean done = false;
        try {
            Results results = run(texts, request);
            done = true;
            return results;
        } finally {
            if (session.inTransaction()) {
                savepoint.end(done);
            }
        }
    }

    private Results run(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        if (texts.size() == 1 && request.parameters().size() == 1) {
            return new Results(
                    List.of(executeOne(texts.get(0), request.parameters().get(0), request.pageRows())));
        }
        List<Result> results = new ArrayList<>();
        for (@Nullable Object[] values : request.parameters()) {
            int used = 0;
            for (SqlText text : texts) {
                int end = texts.size() == 1
                        ? values.length
                        : used + session.describe(text.sql()).parameters();
                if (end > values.length) {
                    throw parameters(end, values.length);
                }
                results.add(executeOne(text, Arrays.copyOfRange(values, used, end), request.pageRows()));
                partlyCommitted |= !session.inTransaction() && !text.onlyReads() && !text.rollsBack();
                used = end;
            }
            if (used < values.length) {
                throw parameters(used, values.length);
            }
        }
        return new Results(results);
    }

    private static SessionException parameters(int wanted, int given) {
        return new SessionException(
                Condition.PARAMETERS,
                "wrong number of parameter values: the SQL string needs " + wanted + ", but got " + given);
    }

    private Result executeOne(SqlText text, @Nullable Object[] values, int pageRows)
            throws SqlFailure, SessionException {
        List<SqlValue> parameters = new ArrayList<>(values.length);
        for (Object value : values) {
            parameters.add(SqlValue.of(value));
        }
        boolean returnsRowids = session.returnsRowids();
        SqlResult done = session.execute(text.sql(), List.of(parameters)).get(0);
        SqlRows rows = done.rows();
        return new Result(
                rows == null
                        ? null
                        : new Rows(
                                rows.columns(),
                                cursors.open(rows, pageRows, session.inTransaction()),
                                session.hasUtcDates()),
                done.changes(),
                returnsRowids && text.inserts() && done.setsRowid() && done.changes() > 0 ? done.lastRowid() : null);
    }

    @Override
    public Description describe(String sql) throws SessionException {
        List<SqlText> texts = SqlText.split(sql);
        return texts.isEmpty()
                ? new Description(0, List.of())
                : call(0, () -> session.describe(texts.get(0).sql()));
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        return call(0, () -> cursors.fetch(cursor, rows));
    }

    @Override
    public void discard(long cursor) {
        calls.lock();
        try {
            cursors.discard(cursor);
            releaseMemory();
        } finally {
            calls.unlock();
        }
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        call(0, () -> {
            use(transaction);
            session.begin(locksAtStart(transaction));
            return true;
        });
    }

    @Override
    public void commit() throws SessionException {
        end(session::commit);
    }

    @Override
    public void rollback() throws SessionException {
        calls.lock();
        try {
            boolean gone = ended && !closed;
            if (gone) {
                // the database is closing, and its own rollback of this session may still be waiting for the lock
                abort("rolled back");
                inTransaction = false;
            }
            pendingAbort = null; // the client wants a rollback anyway, so report no abort
            if (!gone) {
                end(session::rollback);
            }
        } finally {
            calls.unlock();
        }
    }

    /** A commit or a rollback. */
    private interface End {
        void run() throws SqlFailure;
    }

    private void end(End end) throws SessionException {
        call(0, () -> {
            try {
                end.run();
            } finally {
                use(Transaction.DEFERRED);
            }
            return true;
        });
    }

    @Override
    public boolean inTransaction() {
        return inTransaction;
    }

    @Override
    public boolean hasConnectionState() {
        return session.hasConnectionState();
    }

    @Override
    public boolean gaveUp() {
        return session.hasLostConnectionState();
    }

    @Override
    public void cancel() {
        session.cancel();
    }

    @Override
    public boolean answers(int timeoutMillis) {
        if (closed || ended || inTransaction) {
            // run no test query in a transaction: if it failed, it would silently abort the transaction
            return !closed && !ended;
        }
        try {
            execute(new Request("SELECT 1", Request.of("").parameters(), 1, timeoutMillis, VALIDITY_CHECK));
            return true;
        } catch (SessionException e) {
            return false;
        }
    }

    /**
     * Returns whether the client has left a transaction, upload or cursor idle for at least {@code nanosMax}, or for
     * any time if its reads keep the WAL too large. Does not block.
     */
    boolean isIdleFor(long nanosMax) {
        if (!calls.tryLock()) {
            return false;
        }
        try {
            return (blocksWal || System.nanoTime() - idleSinceNanos >= nanosMax)
                    && (session.inTransaction() || session.isUploading() || !cursors.isEmpty());
        } finally {
            calls.unlock();
        }
    }

    /**
     * Rolls back the transaction, discards the upload and closes the cursors if they have been idle for at least
     * {@code nanosMax}. May take long.
     */
    void abortIfIdle(long nanosMax) {
        if (!calls.tryLock()) {
            return;
        }
        try {
            if (isIdleFor(nanosMax)) {
                abort(
                        blocksWal
                                ? WAL_TOO_LARGE
                                : "the transaction was idle for too long and was rolled back; retry it");
            }
        } finally {
            calls.unlock();
        }
    }

    private void abort(String reason) {
        blocksWal = false;
        if (session.inTransaction()) {
            pendingAbort = SqlFailure.conflict(reason);
        }
        cursors.clear();
        try {
            if (closed || ended) {
                changes.close();
                session.close();
            } else {
                session.abort();
            }
        } finally {
            releaseMemory();
        }
    }

    /** Rejects further calls, because the database is closing. If a call is running, cancels it and returns false. */
    boolean tryEnd() {
        ended = true;
        if (!calls.tryLock()) {
            session.cancel();
            return false;
        }
        try {
            abort("the database was closed on this member, and the transaction was rolled back; retry it on"
                    + " another member");
            return true;
        } finally {
            calls.unlock();
        }
    }

    @Override
    public void close() {
        closed = true;
        cancelAndAbort("closed");
        inTransaction = false;
        timeout.close();
        all.remove(this);
    }

    /** Cancels another thread's running call, if any, then rolls back the transaction and closes the cursors. */
    private void cancelAndAbort(String reason) {
        boolean interrupted = false;
        for (boolean locked = calls.tryLock(); !locked; ) {
            session.cancel();
            try {
                locked = calls.tryLock(CANCEL_RETRY_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        try {
            abort(reason);
        } finally {
            calls.unlock();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
