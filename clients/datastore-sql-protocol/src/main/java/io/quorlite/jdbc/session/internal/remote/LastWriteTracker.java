package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.SqlText;

/**
 * Tracks, on the client, whether the server still has the values of {@code last_insert_rowid()} and {@code changes()}
 * for a remote session. A reopened session loses both values, and the functions would silently return 0. Not
 * thread-safe.
 */
public final class LastWriteTracker {
    private boolean inserted;
    private boolean changed;
    private boolean rowidForgotten;
    private boolean changesForgotten;

    /**
     * Returns a tracker that treats {@code last_insert_rowid()} and {@code changes()} as lost, for a session that
     * replaces an earlier session whose writes are not known.
     */
    public static LastWriteTracker afterUnknownWrites() {
        LastWriteTracker tracker = new LastWriteTracker();
        tracker.rowidForgotten = true;
        tracker.changesForgotten = true;
        return tracker;
    }

    /**
     * Records that the session was reopened on the server, which loses the values of {@code last_insert_rowid()} and
     * {@code changes()} from earlier writes.
     */
    void sessionReopened() {
        rowidForgotten |= inserted;
        changesForgotten |= changed;
        inserted = false;
        changed = false;
    }

    /**
     * Checks that the server can still answer the request's calls of {@code last_insert_rowid()} and {@code changes()}.
     * The server loses both values when the session is reopened, for example after a leader change.
     *
     * @throws SessionException if the request would read a lost value
     */
    public void checkAvailable(Request request) throws SessionException {
        if (!rowidForgotten && !changesForgotten) {
            return;
        }
        boolean rowidGone = rowidForgotten;
        boolean changesGone = changesForgotten;
        for (SqlText text : SqlText.split(request.sql())) {
            if (rowidGone && text.asksForRowid() || changesGone && text.asksForChanges()) {
                throw new SessionException(
                        Condition.REFUSED,
                        "last_insert_rowid() or changes() is no longer available, because the session was"
                                + " reopened after an idle timeout or a leader change; call the function in the same SQL"
                                + " string as the write, or use RETURNING");
            }
            rowidGone &= !text.inserts();
            changesGone &= !text.changesRows();
        }
    }

    /**
     * Records whether a request that has run, or may have run, contains writes that set {@code last_insert_rowid()} or
     * {@code changes()}.
     */
    void recordSent(Request request) {
        for (SqlText text : SqlText.split(request.sql())) {
            inserted |= text.inserts();
            changed |= text.changesRows();
        }
    }

    /**
     * Records that a request succeeded. Its writes give {@code last_insert_rowid()} and {@code changes()} new values,
     * so the session may read them again.
     */
    public void recordSucceeded(Request request, Results results) {
        rowidForgotten = rowidForgotten && !results.haveInserted(request.sql());
        changesForgotten =
                changesForgotten && SqlText.split(request.sql()).stream().noneMatch(SqlText::changesRows);
    }
}
