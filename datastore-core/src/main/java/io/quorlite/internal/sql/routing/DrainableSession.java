package io.quorlite.internal.sql.routing;

import io.quorlite.common.internal.ThreadTag;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.WritePermit;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.remote.CallObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A session on this member's replica that takes part in a {@link WriteDrain}. During a drain, the first call of a
 * read-write transaction fails unless it already has the write lock, and {@link RoutingSession} repeats it at the next
 * leader. A transaction that has returned a result may finish.
 */
final class DrainableSession implements Session, CallObserver {
    /** Opens the underlying session. */
    interface Opener {
        Session open(WritePermit permit) throws SessionException;
    }

    /**
     * The conditions of the sessions that one follower forwards.
     *
     * @param term the only term in which the sessions may write; afterwards the follower may have repeated a call
     * @param receipts whether the follower relies on receipts
     */
    record Origin(long term, BooleanSupplier receipts) {}

    private final WriteDrain drain;
    private final BooleanSupplier leading;
    private final @Nullable Origin origin;
    private final Session session;
    private final AtomicBoolean counted = new AtomicBoolean();
    private boolean justBegun; // whether the open transaction has run no statement
    private volatile @Nullable BooleanSupplier movable; // whether the running call may leave the queue; null if not
    private volatile long callId;
    private volatile String threadTag = ""; // a drain admits a tagged call, because an open transaction waits for it

    /**
     * Opens a session.
     *
     * @param leading whether this member is the leader right now; must not block
     * @param origin null for this member's own clients
     */
    DrainableSession(WriteDrain drain, BooleanSupplier leading, @Nullable Origin origin, Opener opener)
            throws SessionException {
        this.drain = drain;
        this.leading = leading;
        this.origin = origin;
        this.session = opener.open(new Permit());
    }

    private final class Permit implements WritePermit {
        @Override
        public boolean allowsLock(long term) {
            BooleanSupplier call = movable;
            return (origin == null || origin.term() == term) && !(call != null && redirects() && call.getAsBoolean());
        }

        @Override
        public String threadTag() {
            return threadTag;
        }

        @Override
        public void aborted() {
            leave();
        }

        @Override
        public long callId() {
            return origin != null && origin.receipts().getAsBoolean() ? callId : 0;
        }
    }

    @Override
    public void callBegins(long id) {
        callId = id;
    }

    @Override
    public Results execute(Request request) throws SessionException {
        threadTag = ThreadTag.of(request.sql());
        try {
            boolean starts = !session.inTransaction() && !RoutingRules.isReading(request);
            if (starts) {
                enter(() -> RoutingRules.isSelfContained(request));
            }
            if ((starts || (justBegun && session.inTransaction())) && !session.hasConnectionState()) {
                movable = () -> RoutingRules.isSelfContained(request) && !RoutingRules.spansTransactions(request);
            }
            return session.execute(request);
        } finally {
            justBegun = false;
            callEnded();
        }
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        threadTag = "";
        try {
            if (!transaction.readOnly() && !session.inTransaction()) {
                enter(() -> true);
                movable = session.hasConnectionState() ? null : () -> true;
            }
            session.begin(transaction);
            justBegun = true;
        } finally {
            callEnded();
        }
    }

    private void enter(BooleanSupplier repeatable) throws SessionException {
        if (counted.compareAndSet(false, true)) {
            drain.enter();
        }
        if (redirects() && !session.hasConnectionState() && repeatable.getAsBoolean()) {
            throw SessionException.ofLeaderChange(SqlFailure.leaderChanged().getMessage());
        }
    }

    /**
     * Returns whether a new transaction must go to the next leader. A successful transfer ends the drain after this
     * member has stepped down, but possibly before the database rejects writes. The drain is therefore read first.
     */
    private boolean redirects() {
        return drain.rejects(!threadTag.isEmpty()) || !leading.getAsBoolean();
    }

    private void callEnded() {
        movable = null;
        if (!session.inTransaction()) {
            leave();
        }
    }

    private void leave() {
        if (counted.compareAndSet(true, false)) {
            drain.leave();
        }
    }

    @Override
    public void commit() throws SessionException {
        try {
            session.commit();
        } finally {
            callEnded();
        }
    }

    @Override
    public void rollback() throws SessionException {
        try {
            session.rollback();
        } finally {
            callEnded();
        }
    }

    @Override
    public Description describe(String sql) throws SessionException {
        try {
            return session.describe(sql);
        } finally {
            callEnded();
        }
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        try {
            return session.fetch(cursor, rows);
        } finally {
            callEnded();
        }
    }

    @Override
    public void discard(long cursor) {
        session.discard(cursor);
    }

    @Override
    public boolean inTransaction() {
        return session.inTransaction();
    }

    @Override
    public void cancel() {
        session.cancel();
    }

    @Override
    public boolean answers(int timeoutMillis) {
        return session.answers(timeoutMillis);
    }

    @Override
    public boolean gaveUp() {
        return session.gaveUp();
    }

    @Override
    public boolean hasConnectionState() {
        return session.hasConnectionState();
    }

    @Override
    public void close() {
        try {
            session.close();
        } finally {
            callEnded();
        }
    }
}
