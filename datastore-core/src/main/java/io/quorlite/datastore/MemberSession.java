package io.quorlite.datastore;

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
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's SQL session on any member. On the leader, everything runs locally. On a follower, reads outside a
 * read-write transaction run locally, and all else is forwarded to a session on the leader, which is opened on demand.
 */
final class MemberSession implements Session {
    private final Session here;
    private final Supplier<Session> leaders;
    private final BooleanSupplier leading;
    private final BooleanSupplier databaseClosed;
    private volatile @Nullable Session there;
    private @Nullable Session wrote; // the session that ran the last write
    /**
     * Whether the session has written through another member. The local replica may then lack those writes, and a new
     * leader may lack data that the session read locally.
     */
    private boolean behind;

    private volatile boolean closed;

    /**
     * @param here the local session
     * @param leaders creates a session on the current leader, which connects on first use
     * @param leading whether this member is the leader
     * @param databaseClosed whether this member has closed the database, which is permanent
     */
    MemberSession(Session here, Supplier<Session> leaders, BooleanSupplier leading, BooleanSupplier databaseClosed) {
        this.here = here;
        this.leaders = leaders;
        this.leading = leading;
        this.databaseClosed = databaseClosed;
    }

    private Session there() {
        Session open = there;
        if (open == null) {
            open = leaders.get();
            there = open;
            if (closed) { // closed concurrently
                open.close();
            }
        }
        return open;
    }

    /** Returns the session, local or remote, that has an open transaction; null if neither has. */
    private @Nullable Session inCharge() {
        Session open = there;
        return here.inTransaction() ? here : open != null && open.inTransaction() ? open : null;
    }

    @Override
    public Results execute(Request request) throws SessionException {
        if (there == null && leading.getAsBoolean()) { // fast path for the usual case
            return here.execute(request);
        }
        Session place = inCharge();
        if (place != null) {
            return marked(place, place.execute(request));
        }
        if (isReading(request)) {
            Session reader = wrote != null && asksForPast(request) ? wrote : here;
            return marked(reader, reader.execute(seeing(request)));
        }
        place = leading.getAsBoolean() ? here : there();
        wrote = place;
        behind |= place != here;
        return marked(place, place.execute(seeing(request)));
    }

    private static boolean isReading(Request request) {
        return request.transaction().readOnly()
                || SqlText.split(request.sql()).stream().allMatch(SqlText::onlyReads);
    }

    /**
     * Returns whether the request queries the last rowid or change count, which only the session that wrote last knows.
     */
    private static boolean asksForPast(Request request) {
        return SqlText.split(request.sql()).stream().anyMatch(text -> text.asksForRowid() || text.asksForChanges());
    }

    private Request seeing(Request request) {
        return request.in(seeing(request.transaction()));
    }

    /**
     * Returns transaction settings that guarantee read-your-writes if this session has written through another member.
     */
    private Transaction seeing(Transaction transaction) {
        return behind ? transaction.elsewhere() : transaction;
    }

    // Both sessions number their cursors independently, so the leader's cursor ids are negated here.

    private Results marked(Session place, Results results) {
        return place == here
                ? results
                : new Results(results.all().stream().map(MemberSession::marked).toList());
    }

    private static Result marked(Result result) {
        Rows rows = result.rows();
        return rows == null || rows.first().last()
                ? result
                : new Result(new Rows(rows.columns(), marked(rows.first())), result.changes(), result.insertedRowid());
    }

    private static Page marked(Page page) {
        return new Page(page.rows(), -page.cursor()); // the end marker, 0, is unchanged
    }

    @Override
    public Page fetch(long cursor, int rows) throws SessionException {
        return cursor >= 0 ? here.fetch(cursor, rows) : marked(there().fetch(-cursor, rows));
    }

    @Override
    public void discard(long cursor) {
        if (cursor >= 0) {
            here.discard(cursor);
        } else {
            there().discard(-cursor);
        }
    }

    @Override
    public Description describe(String sql) throws SessionException {
        Session place = inCharge();
        return (place == null ? here : place).describe(sql);
    }

    @Override
    public void begin(Transaction transaction) throws SessionException {
        Session place = inCharge();
        if (place != null) {
            place.begin(transaction); // fails: a transaction is already open
        } else if (transaction.readOnly() || leading.getAsBoolean()) {
            here.begin(seeing(transaction));
        } else {
            behind = true;
            wrote = there();
            there().begin(seeing(transaction)); // a new leader may not have applied what was read here
        }
    }

    @Override
    public void commit() throws SessionException {
        Session place = inCharge();
        if (place != null) {
            place.commit();
        }
    }

    @Override
    public void rollback() throws SessionException {
        Session place = inCharge();
        if (place != null) {
            place.rollback();
        }
    }

    @Override
    public boolean inTransaction() {
        return inCharge() != null;
    }

    @Override
    public void cancel() {
        Session open = there;
        here.cancel();
        if (open != null) {
            open.cancel();
        }
    }

    @Override
    public boolean answers(int timeoutMillis) {
        Session place = inCharge();
        return (place == null ? here : place).answers(timeoutMillis);
    }

    @Override
    public boolean gaveUp() {
        return databaseClosed.getAsBoolean();
    }

    @Override
    public void close() {
        closed = true;
        Session open = there;
        here.close();
        if (open != null) {
            open.close();
        }
    }
}
