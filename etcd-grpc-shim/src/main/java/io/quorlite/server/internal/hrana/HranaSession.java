package io.quorlite.server.internal.hrana;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.DriverPragma;
import io.quorlite.jdbc.session.internal.SqlText;
import io.quorlite.jdbc.session.internal.SqlTokens;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.server.internal.hrana.HranaRequest.SqlSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The SQL state of a Hrana stream: its session, settings and stored SQL. After a failure has rolled a transaction back,
 * statements fail until the client ends that transaction. The rest of a pipeline would otherwise be committed without its
 * beginning. One thread at a time may use a session, except for {@link #cancel}.
 */
final class HranaSession implements AutoCloseable {
    private static final int STORED_MAX = 256;
    private static final int PAGE_ROWS = 32_768; // the session also limits a page's bytes
    private static final Result NOTHING = new Result(null, 0, null);

    private final Session session;
    private final SessionHost host;
    private final Map<Integer, String> stored = new HashMap<>();
    private Transaction settings = Transaction.DEFERRED.guardDrops(true);
    private @Nullable HranaException abortCause;

    /** Whether the last statement was a commit that failed. SQLite's clients then send a rollback, which must not hide that error. */
    private boolean commitFailed;

    private boolean failedToBegin;
    private boolean closed;

    HranaSession(Session session, SessionHost host) {
        this.session = session;
        this.host = host;
    }

    boolean isAutocommit() {
        return abortCause == null && !session.inTransaction();
    }

    /** Returns whether the client has closed the stream, or the session is permanently unusable. */
    boolean isClosed() {
        return closed || session.gaveUp();
    }

    void requireOpen() throws HranaException {
        if (closed) {
            throw new HranaException("STREAM_CLOSED", "an earlier request closed the stream; open a new one");
        }
    }

    void store(int id, String sql) throws HranaException {
        if (stored.containsKey(id)) {
            close(); // later requests would run the wrong SQL
            throw new HranaException(
                    "INVALID_REQUEST", "sql_id " + id + " is in use; send close_sql before reusing an id");
        }
        if (stored.size() == STORED_MAX) {
            throw new HranaException(
                    "SQL_STORE_TOO_MANY", "a stream can store at most " + STORED_MAX + " SQL strings; close some");
        }
        if (host.isFull()) {
            throw HranaException.outOfMemory();
        }
        host.addHeldBytes(2L * sql.length());
        stored.put(id, sql);
    }

    void forget(int id) {
        String sql = stored.remove(id);
        if (sql != null) {
            host.addHeldBytes(-2L * sql.length());
        }
    }

    List<SqlText> statements(SqlSource source) throws HranaException {
        String sql = source.text() != null ? source.text() : stored.get(source.id());
        if (sql == null) {
            throw new HranaException(
                    "SQL_NOT_FOUND", "this stream has no sql_id " + source.id() + "; send store_sql first");
        }
        return SqlText.split(sql);
    }

    SqlText statement(SqlSource source) throws HranaException {
        List<SqlText> texts = statements(source);
        if (texts.size() > 1) {
            throw new HranaException(
                    "SQL_MANY_STATEMENTS",
                    "the SQL string has " + texts.size() + " statements; send them as a batch or a sequence");
        }
        return texts.isEmpty() ? new SqlText("", "", false) : texts.get(0);
    }

    Result execute(SqlText text, @Nullable Object[] arguments) throws HranaException {
        HranaException cause = abortCause;
        boolean ends = text.commits() || text.rollsBack();
        boolean rolledBack = cause != null || commitFailed;
        commitFailed = text.commits() && !isAutocommit();
        if (ends || text.verb().equals("BEGIN")) {
            abortCause = null;
        }
        if (rolledBack && text.rollsBack() && !session.inTransaction()) {
            return NOTHING;
        }
        if (cause != null && !text.verb().equals("BEGIN")) {
            throw ends
                    ? cause
                    : new HranaException(
                            cause.code(),
                            "the transaction was aborted; run ROLLBACK to continue. Cause: " + cause.getMessage());
        }
        DriverPragma pragma = DriverPragma.of(text);
        if (pragma != null) {
            return execute(pragma);
        }
        boolean begins = text.verb().equals("BEGIN") || text.verb().equals("SAVEPOINT");
        // BEGIN READONLY is an extension of libSQL.
        boolean readOnly = text.verb().equals("BEGIN")
                && SqlTokens.first(text.sql(), 3).stream().anyMatch("READONLY"::equalsIgnoreCase);
        Request request = new Request(
                text.sql(),
                List.<@Nullable Object[]>of(arguments),
                PAGE_ROWS,
                0,
                readOnly ? settings.readOnly(true) : settings);
        failedToBegin = begins && !session.inTransaction();
        List<Result> results = call(begins || !ends && session.inTransaction(), () -> session.execute(request))
                .all();
        failedToBegin = false;
        commitFailed = false;
        return results.isEmpty() ? NOTHING : results.get(0);
    }

    /** Notes that the client has received all results so far. A client that knows that its {@code BEGIN} failed sends no rollback. */
    void responded() {
        if (failedToBegin) {
            failedToBegin = false;
            abortCause = null;
        }
    }

    private Result execute(DriverPragma pragma) throws HranaException {
        Boolean wanted = pragma.wanted();
        if (pragma.setting() == DriverPragma.Setting.FOREIGN_KEYS) {
            if (wanted != null && !session.inTransaction()) {
                settings = settings.foreignKeys(wanted).guardDrops(!wanted);
            }
            return call(session.inTransaction(), () -> pragma.foreignKeysResult(session, settings));
        }
        if (wanted != null && wanted != settings.readOnly()) {
            if (session.inTransaction()) {
                throw HranaException.of(
                        Condition.REFUSED,
                        "cannot change PRAGMA query_only while a transaction is open; commit or roll back first");
            }
            settings = settings.readOnly(wanted);
        }
        return pragma.result(settings.readOnly());
    }

    Description describe(SqlText text) throws HranaException {
        DriverPragma pragma = DriverPragma.of(text);
        return pragma != null
                ? pragma.description()
                : call(session.inTransaction(), () -> session.describe(text.sql()));
    }

    Page next(Page page) throws HranaException {
        return call(session.inTransaction(), () -> session.fetch(page.cursor(), PAGE_ROWS));
    }

    void discard(Page page) {
        if (!page.last()) {
            session.discard(page.cursor());
        }
    }

    /** Returns the error for a statement that has run, but whose result cannot be delivered. An ordinary error would claim that a write had no effect. */
    HranaException undelivered(SqlText text, HranaException reason) {
        if (text.onlyReads() || abortCause != null) {
            return reason;
        }
        if (!session.inTransaction()) {
            return HranaException.of(
                    Condition.OUTCOME_UNKNOWN,
                    "the statement has run, but its result was lost: " + reason.getMessage());
        }
        abortCause = reason;
        try {
            session.rollback();
        } catch (SessionException e) {
            // A rollback that reports a conflict has ended the transaction too.
        }
        return reason;
    }

    private interface Call<T> {
        T run() throws SessionException;
    }

    /** @param expectsTransaction whether the client expects a transaction to be open after the call */
    private <T> T call(boolean expectsTransaction, Call<T> call) throws HranaException {
        try {
            return call.run();
        } catch (SessionException e) {
            HranaException failure = HranaException.of(e);
            if (expectsTransaction && !session.inTransaction()) {
                abortCause = failure;
            }
            throw failure;
        }
    }

    void cancel() {
        session.cancel();
    }

    /** Rolls back the open transaction, and releases the stored SQL. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            List.copyOf(stored.keySet()).forEach(this::forget);
            session.close();
        }
    }
}
