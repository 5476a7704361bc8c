package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.DateForm;
import io.quorlite.jdbc.internal.value.DateStorage;
import io.quorlite.jdbc.internal.value.UtcDates;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The form in which a connection writes and reads dates. The driver keeps no copy of the database's record: each
 * request states the connection's form, and each result states the database's.
 *
 * @param stated the form that a request states if it binds no date in the default form
 * @param written the form of the connection's date parameters
 */
public record ConnectionDates(Request.Dates stated, DateForm written) {
    static final ConnectionDates DEFAULT = new ConnectionDates(Request.Dates.DEFAULT, UtcDates.FORM);

    /** The dates of the shell, which passes on hand-written SQL. */
    static final ConnectionDates SHELL = new ConnectionDates(Request.Dates.SHELL, UtcDates.FORM);

    /** Returns the form in which a result's dates are read. A database without the record reads as in sqlite-jdbc. */
    DateForm of(Rows rows) {
        return stated == Request.Dates.EXPLICIT || rows.utcDates() ? written : DateStorage.DEFAULT;
    }

    /** Returns a query that the database rejects if it would reject this connection's date parameters. */
    Request probe(Transaction settings) {
        Request.Dates dates = stated == Request.Dates.EXPLICIT ? stated : Request.Dates.BOUND;
        return new Request("SELECT 1", Request.of("").parameters(), Request.PAGE_ROWS, 0, settings, false, dates);
    }

    /**
     * Replaces the dates among a request's parameters with their text, and returns the form that the request states.
     */
    Request.Dates unwrap(List<@Nullable Object[]> parameters) {
        Request.Dates dates = stated;
        for (@Nullable Object[] values : parameters) {
            for (int i = 0; i < values.length; i++) {
                if (values[i] instanceof UtcDates.Parameter date) {
                    values[i] = date.text();
                    dates = Request.Dates.BOUND;
                }
            }
        }
        return dates;
    }
}
