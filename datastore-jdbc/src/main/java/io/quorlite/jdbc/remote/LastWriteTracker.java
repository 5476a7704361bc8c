package io.quorlite.jdbc.remote;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SqlText;

/**
 * Tracks whether the host still knows a session's {@code last_insert_rowid()} and {@code changes()}. A session that had
 * to be reopened loses both, and they would silently return 0. Not thread-safe.
 */
final class LastWriteTracker {
    private boolean inserted;
    private boolean changed;
    private boolean rowidForgotten;
    private boolean changesForgotten;

    /** Records that the session was reopened on the host. */
    void forget() {
        rowidForgotten |= inserted;
        changesForgotten |= changed;
        inserted = false;
        changed = false;
    }

    /**
     * Checks that a request does not depend on lost values.
     *
     * @throws SessionException if it calls a function whose value was lost
     */
    void require(Request request) throws SessionException {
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

    /** Records a request that has run, or may have run. */
    void ran(Request request) {
        for (SqlText text : SqlText.split(request.sql())) {
            inserted |= text.inserts();
            changed |= text.changesRows();
        }
    }

    /** Records a successful request, whose writes set the values again. */
    void done(Request request, Results results) {
        rowidForgotten = rowidForgotten && !results.haveInserted(request.sql());
        changesForgotten =
                changesForgotten && SqlText.split(request.sql()).stream().noneMatch(SqlText::changesRows);
    }
}
