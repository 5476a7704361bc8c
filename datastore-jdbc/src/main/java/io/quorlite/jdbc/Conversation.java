package io.quorlite.jdbc;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SqlText;
import io.quorlite.jdbc.session.Transaction;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A session under JDBC's rules for transactions. Without auto-commit one begins with the first statement. One that ended by a
 * failure has to be rolled back by the program before it goes on: otherwise the rest of its statements would be kept without
 * the first. Threads that share a connection wait for each other; {@link #cancel} and {@link #close} do not.
 */
final class Conversation {
    private final Session session;
    private Transaction next;
    private boolean autoCommit = true;
    /** Whether statements count on an open transaction. */
    private boolean begun;
    /** Why it ended without the program; until that ends it, too. */
    private @Nullable SessionException lost;

    /** Transactions that the program has ended. */
    private long ended;
    /** Savepoints of the one that it is in. */
    private int savepoints;

    /** The failure that closed the connection; null if no call has failed that way. */
    private volatile @Nullable SessionException broken;

    private volatile boolean closed;
    private volatile @Nullable Object running;

    Conversation(Session session, Transaction next) {
        this.session = session;
        this.next = next;
    }

    /**
     * Runs a text for a statement, which alone can cancel it.
     *
     * @param rowids whether those of inserted rows are wanted
     */
    synchronized Results execute(
            Object statement,
            String sql,
            List<@Nullable Object[]> parameters,
            int pageRows,
            int timeoutMillis,
            boolean rowids)
            throws SQLException {
        List<SqlText> texts = SqlText.split(sql);
        if (lost != null && !texts.isEmpty() && endsLost(texts.get(0))) {
            List<Result> results = new ArrayList<>(List.of(new Result(null, 0, null)));
            String rest = texts.stream().skip(1).map(SqlText::sql).collect(Collectors.joining("\n;\n"));
            if (!rest.isEmpty()) {
                results.addAll(execute(statement, rest, parameters, pageRows, timeoutMillis, rowids)
                        .all());
            }
            return new Results(results);
        }
        boolean goesOn = !autoCommit || isOpenAfter(texts, begun);
        return call(statement, goesOn, () -> {
            if (KeysPragma.isIn(texts)) {
                return inParts(sql, parameters, pageRows, timeoutMillis);
            }
            goOn();
            return session.execute(new Request(sql, parameters, pageRows, timeoutMillis, next, rowids));
        });
    }

    /** Whether a statement did nothing but end the transaction that is over already. */
    private boolean endsLost(SqlText text) throws SQLException {
        if (text.commits()) {
            commit(); // which fails, as it has to
        }
        if (autoCommit && text.verb().equals("BEGIN")) {
            lost = null;
        }
        boolean rollsBack = text.rollsBack();
        if (rollsBack) {
            rollback();
        }
        return rollsBack;
    }

    /** Whether the program means to be in a transaction behind a text. */
    private static boolean isOpenAfter(List<SqlText> texts, boolean open) {
        boolean after = open || texts.size() == 1 && texts.get(0).verb().equals("SAVEPOINT");
        for (SqlText text : texts) {
            after = text.verb().equals("BEGIN") || after && !text.commits() && !text.rollsBack();
        }
        return after;
    }

    /** What is between two settings runs together, and takes effect together. */
    private Results inParts(String sql, List<@Nullable Object[]> parameters, int pageRows, int timeoutMillis)
            throws SessionException {
        List<Result> results = new ArrayList<>();
        List<String> part = new ArrayList<>();
        for (SqlText text : SqlText.split(sql)) {
            KeysPragma pragma = KeysPragma.of(text);
            if (pragma == null) {
                part.add(text.sql());
                continue;
            }
            results.addAll(part(part, parameters, pageRows, timeoutMillis));
            part.clear();
            if (pragma.wanted() != null && !session.inTransaction()) { // within one SQLite ignores it, too
                next = next.foreignKeys(pragma.wanted());
            }
            results.add(pragma.answer(next.foreignKeys()));
        }
        results.addAll(part(part, parameters, pageRows, timeoutMillis));
        return new Results(results);
    }

    private List<Result> part(List<String> texts, List<@Nullable Object[]> parameters, int pageRows, int timeoutMillis)
            throws SessionException {
        if (texts.isEmpty()) {
            return List.of();
        }
        goOn();
        String sql = String.join("\n;\n", texts);
        return session.execute(new Request(sql, parameters, pageRows, timeoutMillis, next))
                .all();
    }

    synchronized Page fetch(Object statement, long cursor, int rows) throws SQLException {
        return call(statement, () -> session.fetch(cursor, rows));
    }

    synchronized Description describe(String sql) throws SQLException {
        return call(this, () -> session.describe(sql));
    }

    synchronized void discard(long cursor) {
        if (!closed && cursor != Page.END) {
            session.discard(cursor);
        }
    }

    void cancel(Object statement) {
        if (running == statement) {
            session.cancel();
        }
    }

    synchronized void commit() throws SQLException {
        requireOpenToEnd();
        SessionException failure = lost;
        lost = null;
        if (failure != null) {
            throw Failures.of(closeIfBroken(failure));
        }
        if (autoCommit && !session.inTransaction()) {
            throw Failures.of(Condition.OTHER, "there is nothing to commit: the connection is in auto-commit mode");
        }
        end();
        call(this, () -> {
            session.commit();
            return true;
        });
    }

    synchronized void rollback() throws SQLException {
        requireOpenToEnd();
        if (session.gaveUp()) {
            // A rollback needs no response, but a pool takes its success as a sign that the connection is usable.
            throw Failures.of(closeIfBroken(connectionLost()));
        }
        if (autoCommit && lost == null && !session.inTransaction()) {
            throw Failures.of(Condition.OTHER, "there is nothing to roll back: the connection is in auto-commit mode");
        }
        lost = null;
        end();
        call(this, () -> {
            session.rollback();
            return true;
        });
    }

    /**
     * Checks that the connection is open before a commit or rollback. An unknown outcome that closed the connection is
     * reported again, because frameworks replace the error of a commit with the error of the rollback that follows it.
     */
    private void requireOpenToEnd() throws SQLException {
        SessionException cause = broken;
        if (cause != null && cause.is(Condition.OUTCOME_UNKNOWN)) {
            throw Failures.of(cause);
        }
        open();
    }

    /**
     * Closes the connection if its session is permanently unusable, and returns the failure to report. That failure then has
     * an SQLState of class 08, which makes pools evict the connection.
     */
    private SessionException closeIfBroken(SessionException failure) {
        if (!session.gaveUp()) {
            return failure;
        }
        SessionException reported = failure;
        if (failure.is(Condition.CONFLICT) || failure.is(Condition.CANCELLED)) { // both promise a usable connection
            reported = connectionLost();
            reported.initCause(failure);
        } else if (!failure.sqlState().startsWith("08")) {
            return failure; // the statement's own error; the next call reports the loss
        }
        broken = reported;
        session.close();
        return reported;
    }

    private static SessionException connectionLost() {
        return new SessionException(
                Condition.UNREACHABLE,
                "the connection to the database is lost, and its open transaction was rolled back; open a new connection");
    }

    private void end() {
        begun = false;
        ended++;
        savepoints = 0;
    }

    /** Tells this transaction from those before. */
    synchronized long transaction() {
        return ended;
    }

    /** A savepoint's number in its transaction: small, so that the database sees the same few texts again. */
    synchronized int nextSavepoint() {
        return ++savepoints;
    }

    synchronized boolean autoCommit() {
        return autoCommit;
    }

    /** Turned on in a transaction, it commits that. */
    synchronized void autoCommit(boolean on) throws SQLException {
        open();
        if (on && !autoCommit && (lost != null || session.inTransaction())) {
            commit();
        }
        autoCommit = on;
    }

    /** How the next transaction begins. */
    synchronized Transaction next() {
        return next;
    }

    synchronized void next(Transaction transaction) throws SQLException {
        open();
        if (!transaction.equals(next) && session.inTransaction()) {
            throw new SQLException("a transaction stays as it began; commit or roll back first", "25001");
        }
        next = transaction;
    }

    synchronized boolean answers(int timeoutMillis) {
        if (closed()) {
            return false;
        }
        boolean answers = session.answers(timeoutMillis);
        if (session.gaveUp()) {
            var unused = closeIfBroken(connectionLost());
            return false;
        }
        if (begun && lost == null && !session.inTransaction()) {
            lost = new SessionException(Condition.CONFLICT, "the database has lost it; nothing was kept");
        }
        return answers;
    }

    /** Returns whether the application has closed the connection, or a call has reported that the connection is lost. */
    boolean closed() {
        return closed || broken != null;
    }

    void close() {
        closed = true;
        session.close();
    }

    Session session() {
        return session;
    }

    void open() throws SQLException {
        if (closed()) {
            SessionException cause = broken;
            throw Failures.of(
                    Condition.CLOSED,
                    cause == null
                            ? "the connection is closed"
                            : "the connection was closed by an earlier error: " + cause.getMessage());
        }
    }

    private void goOn() throws SessionException {
        if (lost != null) {
            SessionException failure = new SessionException(
                    Condition.TRANSACTION_FAILED,
                    "the transaction is over, call rollback() or run ROLLBACK: " + lost.getMessage());
            failure.initCause(lost);
            throw failure;
        }
        if (!autoCommit) {
            begun = true;
            if (!session.inTransaction()) {
                session.begin(next);
            }
        }
    }

    private interface Call<T> {
        T run() throws SessionException;
    }

    private <T> T call(Object statement, Call<T> call) throws SQLException {
        return call(statement, begun, call);
    }

    /** @param goesOn whether a transaction that is open now, or begins with it, is meant to be open after it */
    private <T> T call(Object statement, boolean goesOn, Call<T> call) throws SQLException {
        open();
        running = statement;
        try {
            return call.run();
        } catch (SessionException e) {
            if (goesOn && lost == null && !session.inTransaction()) {
                lost = e;
            }
            throw Failures.of(closeIfBroken(e));
        } finally {
            running = null;
            begun = session.inTransaction();
        }
    }
}
