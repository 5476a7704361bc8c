package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.common.internal.TooLongException;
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
import io.quorlite.jdbc.session.internal.RequestEffects;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Commit;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Describe;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Execute;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Fetch;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Probe;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Rollback;
import io.quorlite.jdbc.session.internal.remote.SessionCall.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The client side of an SQL session that runs on a server ({@link SessionHost}). A call that may have reached the
 * server is never resent. If a call's response is lost and the call may have committed, the outcome is reported as
 * unknown, unless the transport can recover it; otherwise nothing was committed. The loss is then reported as
 * {@link Condition#SUSPECT_STATEMENT} if the call may have crashed or hung the server, and else as a conflict, which is
 * safe to retry. If the server drops the session outside a transaction, the client reopens the session automatically,
 * unless the session had TEMP objects or changed settings.
 *
 * <p>If the transport has closed permanently, a retry cannot succeed. The session then closes itself and reports
 * {@link Condition#UNREACHABLE} instead of a conflict.
 */
public final class RemoteSession implements Session {
    /** The session id and call number of the call in flight, which are needed to cancel it. */
    private record Running(long session, long number) {}

    /**
     * The time added to the network timeout for a statement that has its own timeout, so that the server's timeout
     * error can arrive before the network timeout closes the session.
     */
    private static final int TIMEOUT_GRACE_MILLIS = 1_000;

    /** The time after which a call may have hung its server, even if that server is then stopped on purpose. */
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final SqlTransport transport;
    private final String database;
    private final boolean create;
    private final List<Long> discarded = new ArrayList<>();
    private final LastWriteTracker lastWrite = new LastWriteTracker();
    private volatile long id = newId();
    private long calls;
    /**
     * The offset added to the server's cursor ids to keep them unique on the client, because the server's ids restart
     * whenever the session is reopened.
     */
    private long cursorOffset;

    private long lastCursor;
    /** A pending {@code BEGIN}, which is sent with the next call; null if there is none. */
    private @Nullable Transaction pendingBegin;
    /** Whether the open transaction may have written. */
    private boolean changed;
    /**
     * Whether the open transaction was started by {@link #begin}, rather than by an SQL statement such as
     * {@code SAVEPOINT}.
     */
    private boolean begunExplicitly;

    /**
     * Whether the session may have been reopened on another member. That member may not yet have applied all writes
     * that the session has made or seen.
     */
    private boolean hostMayHaveChanged;

    private volatile @Nullable Running running;
    private volatile boolean inTransaction;
    private volatile boolean closed;
    private volatile int networkTimeoutMillis;
    private volatile boolean gaveUp;
    private volatile boolean hasConnectionState;

    /**
     * Creates a session without contacting the server.
     *
     * @param transport the transport, which is closed with the session
     * @param create whether to create the database if it does not exist
     */
    public RemoteSession(SqlTransport transport, String database, boolean create) {
        this.transport = transport;
        this.database = database;
        this.create = create;
    }

    private static long newId() {
        return ThreadLocalRandom.current().nextLong();
    }

    /**
     * Runs one operation on the server, and returns its decoded result.
     *
     * @param timeoutMillis how long to wait for the response; 0 for no limit
     * @param decoder decodes the result from a successful response
     */
    private <T> T call(Step step, int timeoutMillis, Function<ByteReader, T> decoder) throws SessionException {
        if (closed) {
            throw new SessionException(Condition.CLOSED, "the session is closed");
        }
        int networkLimitMillis = networkTimeoutMillis(step);
        boolean networkTimeoutApplies =
                networkLimitMillis != 0 && (timeoutMillis == 0 || networkLimitMillis < timeoutMillis);
        long sinceNanos = System.nanoTime();
        try {
            ByteReader response = exchange(step, networkTimeoutApplies ? networkLimitMillis : timeoutMillis);
            remember(step);
            pendingBegin = null;
            discarded.clear();
            int flags = response.octet();
            inTransaction = (flags & SessionResponse.IN_TRANSACTION) != 0;
            if ((flags & SessionResponse.UNUSABLE) != 0) {
                gaveUp = true;
            } else {
                hasConnectionState = (flags & SessionResponse.CONNECTION_STATE) != 0;
            }
            changed &= inTransaction;
            begunExplicitly &= inTransaction;
            if ((flags & SessionResponse.FAILED) != 0) {
                throw SessionResponse.failure(response);
            }
            return decoder.apply(response);
        } catch (SqlTransportException e) {
            long waitedNanos = System.nanoTime() - sinceNanos;
            boolean late = networkTimeoutApplies && waitedNanos >= TimeUnit.MILLISECONDS.toNanos(networkLimitMillis);
            boolean suspect =
                    e.mayHaveArrived() && mayHarmMember(step) && (!e.isDeliberate() || waitedNanos >= HUNG_NANOS);
            if (late || hasConnectionState || transport.isClosed()) {
                throw closeAfter(step, e, suspect);
            }
            return decoder.apply(recover(step, e, suspect));
        } catch (MalformedMessageException e) {
            SqlTransportException failure =
                    new SqlTransportException(true, "malformed response from the database: " + e.getMessage());
            throw hasConnectionState ? closeAfter(step, failure, false) : lost(step, failure, false);
        } finally {
            transport.callEnded();
        }
    }

    /**
     * Returns whether a step makes the server run the client's SQL. A commit can replay statements and call extensions.
     */
    private static boolean mayHarmMember(Step step) {
        return step instanceof Execute execute
                ? RequestEffects.mayHarmMember(execute.request())
                : step instanceof Fetch
                        || step instanceof Commit
                        || (step instanceof Describe describe && !describe.sql().isEmpty());
    }

    /** Rebuilds the lost response of a call that is known to have committed, and otherwise throws the call's error. */
    private ByteReader recover(Step step, SqlTransportException failure, boolean suspect) throws SessionException {
        SessionException lost = lost(step, failure, suspect);
        if (!lost.is(Condition.OUTCOME_UNKNOWN)) {
            throw lost;
        }
        RecoveredOutcome outcome = transport.recoverOutcome();
        if (outcome instanceof RecoveredOutcome.NotCommitted) {
            throw notCommitted(step, failure, suspect);
        }
        if (!(outcome instanceof RecoveredOutcome.Committed committed)) {
            throw lost;
        }
        ByteWriter response = new ByteWriter(Reply.PART_BYTES);
        if (step instanceof Execute execute) {
            List<SqlText> texts = SqlText.split(execute.request().sql());
            if (texts.size() != 1 || execute.request().parameters().size() != 1) {
                throw lost; // the results of the other statements are lost
            }
            Long rowid = texts.get(0).inserts() && committed.changes() > 0 ? committed.lastRowid() : null;
            SessionResponse.write(response, new Results(List.of(new Result(null, committed.changes(), rowid))));
        }
        return new ByteReader(response.toBytes(), MalformedMessageException::undecodable);
    }

    private static SessionException notCommitted(Step step, SqlTransportException failure, boolean suspect) {
        if (suspect) {
            // The statement that produced the rows of a fetch may have committed already.
            String outcome = step instanceof Fetch ? "; " : "; nothing was committed, but ";
            return new SessionException(
                    Condition.SUSPECT_STATEMENT, failure.getMessage() + outcome + RequestEffects.SUSPICION);
        }
        return new SessionException(
                Condition.CONFLICT, failure.getMessage() + "; nothing was committed, and it is safe to retry");
    }

    private int networkTimeoutMillis(Step step) {
        int networkLimitMillis = networkTimeoutMillis;
        boolean hasStatementTimeout =
                step instanceof Execute execute && execute.request().timeoutMillis() != 0;
        return networkLimitMillis == 0 || !hasStatementTimeout
                ? networkLimitMillis
                : (int) Math.min((long) networkLimitMillis + TIMEOUT_GRACE_MILLIS, Integer.MAX_VALUE);
    }

    private byte[] encoded(Step step) throws SessionException {
        int bytesMax = transport.messageBytesMax() - RemoteRequest.HEADER_BYTES;
        try {
            return message(step).encode(bytesMax);
        } catch (TooLongException e) {
            throw new SessionException(
                    Condition.TOO_LARGE,
                    "the statement and its parameters exceed the request size limit of " + bytesMax + " bytes");
        }
    }

    private SessionCall message(Step step) {
        if (!hostMayHaveChanged) {
            return new SessionCall(discarded, pendingBegin, step);
        }
        Step adjustedStep = step instanceof Execute execute
                ? new Execute(
                        execute.request().in(execute.request().transaction().elsewhere()))
                : step;
        return new SessionCall(discarded, pendingBegin == null ? null : pendingBegin.elsewhere(), adjustedStep);
    }

    private ByteReader exchange(Step step, int timeoutMillis) throws SqlTransportException, SessionException {
        while (true) {
            byte[] call = encoded(step);
            if (step instanceof Execute execute) {
                lastWrite.checkAvailable(execute.request());
            }
            long number = ++calls;
            running = new Running(id, number);
            byte[] response;
            try {
                response = new Exchange(transport, id, number, timeoutMillis)
                        .run(RemoteRequest.call(id, number, transport.waitMillis(), create, database, call));
            } finally {
                running = null;
            }
            if (response != null) {
                return new ByteReader(response, MalformedMessageException::undecodable);
            }
            // The server does not know the session: it has dropped the session, or is a different member. The call had
            // no effect.
            if (hasConnectionState) {
                throw new SqlTransportException(
                        false,
                        "the session has lost its TEMP objects and settings, for example because the leader changed");
            }
            if (number == 1 || inTransaction && pendingBegin == null) {
                throw new SqlTransportException(false, "the server closed the session");
            }
            reopen();
            if (step instanceof Fetch) {
                throw cursorEnded();
            }
        }
    }

    private static SessionException cursorEnded() {
        return new SessionException(
                Condition.CURSOR_ENDED,
                "the result set is closed: its session was idle for too long, or the leader changed");
    }

    private void reopen() {
        id = newId();
        hostMayHaveChanged = true;
        calls = 0;
        cursorOffset = lastCursor;
        discarded.clear();
        lastWrite.sessionReopened();
    }

    private Result withClientCursorId(Result result) {
        Rows rows = result.rows();
        return rows == null
                ? result
                : new Result(rows.with(withClientCursorId(rows.first())), result.changes(), result.insertedRowid());
    }

    private Page withClientCursorId(Page page) {
        if (page.last()) {
            return page;
        }
        long cursor = page.cursor() + Long.signum(page.cursor()) * cursorOffset;
        lastCursor = Math.max(lastCursor, Math.abs(cursor));
        return new Page(page.rows(), cursor);
    }

    /**
     * Converts a client-side cursor id to the server's id for that cursor. Returns {@link Page#END} if the cursor was
     * lost because the session has since been reopened. The sign is preserved, because a server that is a Raft follower
     * uses negative ids for cursors whose rows it fetches from the leader.
     */
    private long serverCursorId(long cursor) {
        return Math.abs(cursor) <= cursorOffset ? Page.END : cursor - Long.signum(cursor) * cursorOffset;
    }

    private void remember(Step step) {
        if (step instanceof Execute execute) {
            lastWrite.recordSent(execute.request());
        }
    }

    /**
     * Abandons the server's session after a lost message, and returns the call's error.
     *
     * @param suspect whether the call may have crashed or hung the server
     */
    private SessionException lost(Step step, SqlTransportException failure, boolean suspect) {
        boolean open = inTransaction;
        boolean mayHaveCommitted = failure.mayHaveArrived()
                && (step instanceof Commit && changed
                        || step instanceof Execute execute
                                && RequestEffects.mayCommit(execute.request(), open, begunExplicitly));
        var unused =
                transport.send(RemoteRequest.close(id)); // lets the server roll back now instead of at its idle timeout
        remember(step);
        reopen();
        clearTransaction();
        if (mayHaveCommitted) {
            return new SessionException(
                    Condition.OUTCOME_UNKNOWN,
                    failure.getMessage()
                            + "; the outcome is unknown: the request may have been committed, or may still be committed later"
                            + (suspect ? "; " + RequestEffects.SUSPICION : ""));
        }
        return open || failure.mayHaveArrived()
                ? notCommitted(step, failure, suspect)
                : new SessionException(Condition.UNREACHABLE, failure.getMessage());
    }

    private SessionException closeAfter(Step step, SqlTransportException failure, boolean suspect) {
        SessionException lost = lost(step, failure, suspect);
        gaveUp = true;
        close();
        if (suspect || lost.is(Condition.OUTCOME_UNKNOWN)) {
            return lost;
        }
        // A failed fetch must not claim that nothing was committed: the statement that produced the rows may have
        // committed already.
        String outcome = step instanceof Fetch ? "" : ", and nothing was committed";
        return new SessionException(
                Condition.UNREACHABLE, failure.getMessage() + "; the connection is closed" + outcome);
    }

    /** Clears the client's transaction state. */
    private void clearTransaction() {
        pendingBegin = null;
        changed = false;
        begunExplicitly = false;
        inTransaction = false;
    }

    @Override
    public Results execute(Request request) throws SessionException {
        if (request.parameters().size() > SessionCall.SETS_MAX) {
            throw new SessionException(
                    Condition.TOO_LARGE,
                    "the batch exceeds the limit of " + SessionCall.SETS_MAX
                            + " parameter sets; split it into smaller batches");
        }
        changed |= RequestEffects.mayChange(request);
        Transaction first = pendingBegin != null ? pendingBegin : inTransaction ? null : request.transaction();
        Results results;
        try {
            results = call(new Execute(request), 0, SessionResponse::results);
        } catch (SessionException e) {
            throw SessionCall.explain(e);
        }
        hostMayHaveChanged = hostMayHaveChanged && (first == null || !RequestEffects.provesUpToDate(request, first));
        if (calls > 0) { // otherwise the results were recovered, and the session that ran the write is gone
            lastWrite.recordSucceeded(request, results);
        }
        return new Results(results.all().stream().map(this::withClientCursorId).toList());
    }

    @Override
    public Description describe(String sql) throws SessionException {
        return call(new Describe(sql), 0, SessionResponse::description);
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        long hosted = serverCursorId(cursor);
        if (hosted == Page.END) {
            throw cursorEnded();
        }
        return withClientCursorId(call(new Fetch(hosted, rows), 0, SessionResponse::page));
    }

    /**
     * Closes a cursor. The server is notified at once, because the cursor holds resources that other sessions need, and
     * again with the next call, in case the first notification is lost.
     */
    @Override
    public void discard(long cursor) {
        long hosted = serverCursorId(cursor);
        if (!closed && hosted != Page.END) {
            discarded.add(hosted);
            var unused = transport.send(RemoteRequest.discard(id, hosted));
        }
    }

    /** Begins a transaction lazily: the {@code BEGIN} is sent to the server with the next call. */
    @Override
    public void begin(Transaction transaction) throws SessionException {
        if (closed) {
            throw new SessionException(Condition.CLOSED, "the session is closed");
        }
        if (inTransaction) {
            throw new SessionException(Condition.SYNTAX, "cannot start a transaction within a transaction");
        }
        pendingBegin = transaction;
        begunExplicitly = true;
        inTransaction = true;
    }

    @Override
    public void commit() throws SessionException {
        end(new Commit());
    }

    @Override
    public void rollback() throws SessionException {
        end(new Rollback());
    }

    private void end(Step end) throws SessionException {
        if (pendingBegin != null || !inTransaction) {
            clearTransaction();
        } else {
            call(end, 0, nothing -> true);
        }
    }

    @Override
    public boolean inTransaction() {
        return inTransaction;
    }

    @Override
    public boolean hasConnectionState() {
        return hasConnectionState;
    }

    @Override
    public void cancel() {
        Running call = running;
        if (call != null) {
            var unused = transport.send(RemoteRequest.cancel(call.session(), call.number()));
        }
    }

    @Override
    public boolean answers(int timeoutMillis) {
        try {
            return call(new Probe(timeoutMillis), timeoutMillis, response -> response.octet() != 0);
        } catch (SessionException e) {
            return false;
        }
    }

    @Override
    public void giveUpAfter(int millis) {
        networkTimeoutMillis = millis;
    }

    @Override
    public boolean gaveUp() {
        return gaveUp || !closed && transport.isClosed();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        inTransaction = false;
        var unused = transport.send(RemoteRequest.close(id));
        transport.close();
    }
}
