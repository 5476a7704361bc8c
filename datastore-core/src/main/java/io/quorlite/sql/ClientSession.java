package io.quorlite.sql;

import io.quorlite.command.SqlValue;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SqlText;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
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
 * A database of this member for the JDBC driver. Whoever is here has it alone: a client's call, the end of what its client has
 * forgotten, or {@link #close}, which ends the call.
 */
final class ClientSession implements Session {
    private static final Set<String> CONTROL = Set.of("BEGIN", "COMMIT", "END", "ROLLBACK");
    private static final String WHOLE = "quorlite_whole";

    /** Whether a leader is there says nothing about the session: it goes on with the next one. */
    private static final Transaction ANY_STATE = new Transaction(false, true, ReadLevel.STALE);

    private static final int CANCEL_AGAIN_MILLIS = 10;

    private final SqlSession session;
    private final ReadBarrier barrier;
    private final StatementTimeout timeout;
    private final OpenSessions all;
    private final OpenCursors cursors;
    private final SessionMemory.Account account;
    private final ReentrantLock calls = new ReentrantLock(); // guards what is not volatile
    private ReadLevel level = ReadLevel.LINEARIZABLE;
    private @Nullable SqlFailure forgotten; // why the transaction is over, which its client does not know yet
    private long idleSinceNanos = System.nanoTime();
    private volatile boolean inTransaction;
    private volatile boolean ended; // by the database
    private volatile boolean closed; // by the client

    private ClientSession(
            Function<ReadBarrier, SqlSession> sessions,
            ReadBarrier barrier,
            ScheduledExecutorService timer,
            OpenSessions all) {
        this.barrier = barrier;
        this.all = all;
        this.session = sessions.apply(this::awaitLevel);
        this.timeout = new StatementTimeout(timer, session::cancel);
        this.cursors = new OpenCursors(session::read);
        this.account = all.memory().open();
        session.setAccount(account);
    }

    /**
     * @param sessions of the database, each with its barrier
     * @param barrier keeps a linearizable read waiting until this member can answer it
     * @param timer ends what takes too long
     * @param all where it is until it is closed
     */
    static ClientSession open(
            Function<ReadBarrier, SqlSession> sessions,
            ReadBarrier barrier,
            ScheduledExecutorService timer,
            OpenSessions all)
            throws SessionException {
        ClientSession opened = new ClientSession(sessions, barrier, timer, all);
        try {
            all.add(opened, timer);
        } catch (SqlFailure closed) {
            throw exception(closed);
        }
        return opened;
    }

    /** This member only goes forward, and has what it acknowledged: the session's own writes need no barrier. */
    private void awaitLevel() throws SqlFailure {
        if (level == ReadLevel.LINEARIZABLE) {
            barrier.await();
        }
    }

    /** Something that this session does. */
    private interface Call<T> {
        T run() throws SqlFailure, SessionException;
    }

    private <T> T call(int timeoutMillis, Call<T> call) throws SessionException {
        calls.lock();
        try {
            requireOpen();
            return timeoutMillis > 0 ? limited(timeoutMillis, call) : call.run();
        } catch (SqlFailure failure) {
            throw exception(failure);
        } finally {
            inTransaction = session.inTransaction();
            if (!inTransaction) {
                cursors.endOfTransaction();
            }
            settle();
            idleSinceNanos = System.nanoTime();
            calls.unlock();
        }
    }

    /** Releases the memory of the rows that went to the client or were discarded. */
    private void settle() {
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
        SqlFailure reason = forgotten;
        if (reason != null) {
            forgotten = null;
            throw reason;
        }
        if (ended) {
            throw SqlFailure.closedHere();
        }
    }

    private static SessionException exception(SqlFailure failure) {
        String message = failure.getMessage();
        return switch (failure.kind()) {
            case STATEMENT -> SessionException.ofSqlite(failure.code(), message);
            case REFUSED -> new SessionException(Condition.REFUSED, message);
            case TOO_LARGE ->
                failure.code() == 0
                        ? new SessionException(Condition.TOO_LARGE, message)
                        : SessionException.ofSqlite(failure.code(), message);
            case CONFLICT, ENDED, ALONE -> new SessionException(Condition.CONFLICT, message);
            case OUTCOME_UNKNOWN -> new SessionException(Condition.OUTCOME_UNKNOWN, message);
            case CANCELLED -> new SessionException(Condition.CANCELLED, message);
            case UNAVAILABLE -> new SessionException(Condition.UNREACHABLE, message);
        };
    }

    @Override
    public Results execute(Request request) throws SessionException {
        List<SqlText> texts = SqlText.split(request.sql());
        return call(request.timeoutMillis(), () -> {
            if (inTransaction) {
                session.tellRowids(request.rowids());
                return isOneStep(texts, request) ? run(texts, request) : inSavepoint(texts, request);
            }
            use(request.transaction());
            session.readWhole(texts.size() * request.parameters().size() > 1);
            try {
                Results results = isOneStep(texts, request) ? run(texts, request) : inTransaction(texts, request);
                if (!session.inTransaction()) {
                    cursors.outliveTransaction();
                }
                return results;
            } finally {
                session.readWhole(false);
                if (!session.inTransaction()) {
                    use(Transaction.DEFERRED);
                }
            }
        });
    }

    private void use(Transaction transaction) {
        level = transaction.reads();
        session.setReadOnly(transaction.readOnly());
        session.setWithoutKeys(!transaction.foreignKeys());
    }

    /** Whether it takes effect whole by itself, or says where its transactions begin and end. */
    private static boolean isOneStep(List<SqlText> texts, Request request) {
        return texts.size() * request.parameters().size() <= 1
                || texts.stream().anyMatch(text -> CONTROL.contains(text.verb()));
    }

    private Results inTransaction(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        session.begin(request.transaction().immediate());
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

    private Results inSavepoint(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        control("SAVEPOINT " + WHOLE);
        boolean done = false;
        try {
            Results results = run(texts, request);
            done = true;
            return results;
        } finally {
            if (session.inTransaction()) {
                endSavepoint(done);
            }
        }
    }

    /** Where that fails, a part would stay of what takes effect as a whole: nothing stays of the transaction then. */
    private void endSavepoint(boolean keep) throws SqlFailure {
        try {
            if (!keep) {
                control("ROLLBACK TO " + WHOLE);
            }
            control("RELEASE " + WHOLE);
        } catch (SqlFailure failure) {
            session.close();
            throw failure.kind() == SqlFailure.Kind.CANCELLED // which means that the transaction goes on
                    ? SqlFailure.conflict("ended before it was done or undone; repeat the transaction")
                    : failure;
        }
    }

    private void control(String sql) throws SqlFailure {
        session.execute(sql, List.of(List.of()));
    }

    private Results run(List<SqlText> texts, Request request) throws SqlFailure, SessionException {
        if (texts.size() == 1 && request.parameters().size() == 1) {
            return new Results(List.of(one(texts.get(0), request.parameters().get(0), request.pageRows())));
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
                results.add(one(text, Arrays.copyOfRange(values, used, end), request.pageRows()));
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
                Condition.PARAMETERS, "the text has " + wanted + " parameters, and " + given + " values came");
    }

    private Result one(SqlText text, @Nullable Object[] values, int pageRows) throws SqlFailure, SessionException {
        List<SqlValue> parameters = new ArrayList<>(values.length);
        for (Object value : values) {
            parameters.add(SqlValue.of(value));
        }
        boolean told = session.tellsRowids();
        SqlResult done = session.execute(text.sql(), List.of(parameters)).get(0);
        SqlRows rows = done.rows();
        return new Result(
                rows == null ? null : new Rows(rows.columns(), cursors.open(rows, pageRows, session.inTransaction())),
                done.changes(),
                told && text.inserts() && done.changes() > 0 ? done.lastRowid() : null);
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
            settle();
        } finally {
            calls.unlock();
        }
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        call(0, () -> {
            use(transaction);
            session.begin(transaction.immediate() && !transaction.readOnly());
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
                giveUp("rolled back"); // which the database does, too, as soon as nobody is here
                inTransaction = false;
            }
            forgotten = null; // it is what the client wants
            if (!gone) {
                end(session::rollback);
            }
        } finally {
            calls.unlock();
        }
    }

    /** One of the two ends. */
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
    public void cancel() {
        session.cancel();
    }

    @Override
    public boolean answers(int timeoutMillis) {
        if (closed || ended || inTransaction) {
            return !closed
                    && !ended; // a failure now would end the transaction, and its client has to hear of that elsewhere
        }
        try {
            execute(new Request("SELECT 1", Request.of("").parameters(), 1, timeoutMillis, ANY_STATE));
            return true;
        } catch (SessionException e) {
            return false;
        }
    }

    /** Whether its client has left a transaction or results alone for so long. Does not block. */
    boolean isForgotten(long nanosMax) {
        if (!calls.tryLock()) {
            return false;
        }
        try {
            return System.nanoTime() - idleSinceNanos >= nanosMax && (session.inTransaction() || !cursors.isEmpty());
        } finally {
            calls.unlock();
        }
    }

    /** Ends those, which may take long. */
    void endIfForgotten(long nanosMax) {
        if (!calls.tryLock()) {
            return;
        }
        try {
            if (isForgotten(nanosMax)) {
                giveUp("the transaction waited too long for its client; repeat it");
            }
        } finally {
            calls.unlock();
        }
    }

    private void giveUp(String reason) {
        if (session.inTransaction()) {
            forgotten = SqlFailure.conflict(reason);
        }
        cursors.clear();
        try {
            session.close();
        } catch (SqlFailure e) {
            // it is over all the same
        } finally {
            settle();
        }
    }

    /** The database is closed here: ends what runs, and refuses what comes. */
    void end() {
        ended = true;
        alone("the database was closed on this member, and kept nothing of the transaction; repeat it on another");
    }

    @Override
    public void close() {
        closed = true;
        alone("closed");
        inTransaction = false;
        timeout.close();
        all.remove(this);
    }

    /** Ends the call of another thread, if there is one, and what is open. */
    private void alone(String reason) {
        boolean interrupted = false;
        for (boolean alone = calls.tryLock(); !alone; ) {
            session.cancel();
            try {
                alone = calls.tryLock(CANCEL_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        try {
            giveUp(reason);
        } finally {
            calls.unlock();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
