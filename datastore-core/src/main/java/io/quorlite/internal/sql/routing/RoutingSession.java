package io.quorlite.internal.sql.routing;

import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.ImportStatements;
import io.quorlite.jdbc.session.internal.SqlText;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's SQL session on any member. On the leader, everything runs locally. On a follower, reads outside a
 * read-write transaction run locally, and all else is forwarded to a session on the leader, which is opened on demand.
 * The first call of a transaction is repeated after a leader change, because the client has seen nothing of it yet.
 */
final class RoutingSession implements Session {
    private final Session local;
    private final Supplier<Session> leaders;
    private final BooleanSupplier leading;
    private final BooleanSupplier databaseClosed;
    private final CallRepeater repeater;
    private @Nullable Transaction justBegun; // the open transaction, until it runs its first statement
    private volatile @Nullable Session remote;
    private @Nullable Session lastWriter; // the session that ran the last write
    /**
     * Whether this session has forwarded a write to the leader. If so, later requests need extra synchronization to
     * read their own writes: the local replica may lack that write, and a new leader may lag behind data that the
     * session read locally.
     */
    private boolean wroteRemotely;

    /**
     * Whether the last forwarded write appended a chunk to a database file that {@code sql import} is uploading. The
     * upload must continue in the remote session, even if this member has since learned that it is itself the leader.
     */
    private boolean uploadingRemotely;

    private volatile boolean closed;

    /**
     * Creates a session that routes each call to the local database or to the leader.
     *
     * @param local the session on this member's replica
     * @param leaders creates a session on the current leader, which connects on first use
     * @param leading whether this member is the leader
     * @param databaseClosed whether this member has closed the database, which is permanent
     */
    RoutingSession(
            Session local,
            Supplier<Session> leaders,
            BooleanSupplier leading,
            BooleanSupplier databaseClosed,
            CallRepeater repeater) {
        this.repeater = repeater;
        this.local = local;
        this.leaders = leaders;
        this.leading = leading;
        this.databaseClosed = databaseClosed;
    }

    private Session remote() {
        Session open = remote;
        if (open == null) {
            open = leaders.get();
            remote = open;
            if (closed) { // another thread closed this session meanwhile
                open.close();
            }
        }
        return open;
    }

    /** Returns the session, local or remote, that has an open transaction; null if neither has. */
    private @Nullable Session transactionOwner() {
        Session open = remote;
        return local.inTransaction() ? local : open != null && open.inTransaction() ? open : null;
    }

    /**
     * Returns the session, local or remote, that must run the next call because it has a transaction, TEMP objects or
     * changed settings; null if neither has.
     */
    private @Nullable Session stateOwner() {
        Session inTransaction = transactionOwner();
        if (inTransaction != null) {
            return inTransaction;
        }
        Session open = remote;
        return local.hasConnectionState() ? local : open != null && open.hasConnectionState() ? open : null;
    }

    @Override
    public Results execute(Request request) throws SessionException {
        boolean open = inTransaction();
        Transaction begun = open ? justBegun : null;
        justBegun = null;
        if (open && begun == null) {
            return executeOnce(request);
        }
        return repeater.run(
                request.timeoutMillis(),
                open,
                () -> isMovable() && RoutingRules.isSelfContained(request),
                timeoutMillis -> {
                    beginAgain(begun);
                    return executeOnce(request.withTimeout(timeoutMillis));
                });
    }

    private boolean isMovable() {
        return stateOwner() == null && !closed && !databaseClosed.getAsBoolean();
    }

    /** Restores a transaction without statements that a failed attempt has lost. */
    private void beginAgain(@Nullable Transaction begun) throws SessionException {
        if (begun != null && !inTransaction()) {
            beginOnce(begun);
        }
    }

    private Results executeOnce(Request request) throws SessionException {
        if (remote == null && leading.getAsBoolean()) { // fast path for the usual case
            return local.execute(request);
        }
        Session target = stateOwner();
        if (target != null) {
            return mapCursors(target, target.execute(request));
        }
        if (RoutingRules.isReading(request)) {
            Session reader = lastWriter != null && readsSessionState(request) ? lastWriter : local;
            return mapCursors(reader, reader.execute(withReadYourWrites(request)));
        }
        boolean continuesUpload = uploadingRemotely && ImportStatements.includes(request.sql());
        target = leading.getAsBoolean() && !continuesUpload ? local : remote();
        lastWriter = target;
        wroteRemotely |= target != local;
        uploadingRemotely = false;
        Results results = target.execute(withReadYourWrites(request));
        uploadingRemotely = target != local && request.sql().equals(ImportStatements.APPEND);
        return mapCursors(target, results);
    }

    /**
     * Returns whether the request queries the last inserted rowid or the count of changed rows. Such a query must run
     * where the last write ran, locally or on the leader.
     */
    private static boolean readsSessionState(Request request) {
        return SqlText.split(request.sql()).stream()
                .anyMatch(text -> text.asksForRowid() || text.asksForChanges() || text.asksForDataVersion());
    }

    private Request withReadYourWrites(Request request) {
        return request.in(withReadYourWrites(request.transaction()));
    }

    /**
     * Returns the transaction settings to use for a request. If this session has forwarded a write to the leader,
     * session-level reads are made linearizable, so that they see that write.
     */
    private Transaction withReadYourWrites(Transaction transaction) {
        return wroteRemotely ? transaction.elsewhere() : transaction;
    }

    // The local session and the leader's session number their cursors independently. To keep the ids distinct, the
    // leader's are negated.

    private Results mapCursors(Session target, Results results) {
        return target == local
                ? results
                : new Results(
                        results.all().stream().map(RoutingSession::mapCursors).toList());
    }

    private static Result mapCursors(Result result) {
        Rows rows = result.rows();
        return rows == null || rows.first().last()
                ? result
                : new Result(rows.with(mapCursors(rows.first())), result.changes(), result.insertedRowid());
    }

    private static Page mapCursors(Page page) {
        return new Page(page.rows(), -page.cursor()); // cursor 0, meaning no more rows, stays 0
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        return cursor >= 0 ? local.fetch(cursor, rows) : mapCursors(remote().fetch(-cursor, rows));
    }

    @Override
    public void discard(long cursor) {
        if (cursor >= 0) {
            local.discard(cursor);
        } else {
            remote().discard(-cursor);
        }
    }

    @Override
    public Description describe(String sql) throws SessionException {
        boolean open = inTransaction();
        Transaction begun = open ? justBegun : null;
        return repeater.run(0, open, () -> (!open || begun != null) && isMovable(), timeoutMillis -> {
            beginAgain(begun);
            Session target = stateOwner();
            return (target == null ? local : target).describe(sql);
        });
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        boolean open = inTransaction();
        justBegun = repeater.run(0, open, () -> !open && isMovable(), timeoutMillis -> {
            beginOnce(transaction);
            return transaction;
        });
    }

    private void beginOnce(Transaction transaction) throws SessionException {
        Session target = stateOwner();
        if (target != null) {
            target.begin(transaction); // fails if a transaction is already open

        } else if (transaction.readOnly() || leading.getAsBoolean()) {
            local.begin(withReadYourWrites(transaction));
        } else {
            wroteRemotely = true;
            lastWriter = remote();
            remote().begin(withReadYourWrites(
                    transaction)); // a new leader may lag behind what this session read locally
        }
    }

    @Override
    public void commit() throws SessionException {
        Session target = transactionOwner();
        if (target != null) {
            target.commit();
        }
    }

    @Override
    public void rollback() throws SessionException {
        Session target = transactionOwner();
        if (target != null) {
            target.rollback();
        }
    }

    @Override
    public boolean inTransaction() {
        return transactionOwner() != null;
    }

    @Override
    public void cancel() {
        Session open = remote;
        repeater.cancel();
        local.cancel();
        if (open != null) {
            open.cancel();
        }
    }

    @Override
    public boolean answers(int timeoutMillis) {
        Session target = stateOwner();
        return (target == null ? local : target).answers(timeoutMillis);
    }

    @Override
    public boolean gaveUp() {
        Session owner = stateOwner();
        return databaseClosed.getAsBoolean() || owner != null && owner.hasConnectionState() && owner.gaveUp();
    }

    @Override
    public boolean hasConnectionState() {
        Session owner = stateOwner();
        return owner != null && owner.hasConnectionState();
    }

    @Override
    public void close() {
        closed = true;
        Session open = remote;
        local.close();
        if (open != null) {
            open.close();
        }
    }
}
