package io.quorlite.jdbc.session;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to execute SQL in a {@link Session}.
 *
 * @param sql one or more statements; {@code SqlText} splits them
 * @param parameters the parameter sets; the SQL runs once for each. SQL without parameters has one empty set. If there
 *     are several statements, they consume the values of a set in order
 * @param pageRows the maximum number of rows in the first page of each result; fewer are returned if they are large
 * @param timeoutMillis the time after which the request fails with {@link Condition#CANCELLED}; with 0, only the
 *     database's own time limit applies
 * @param transaction the settings of the implicit transaction, used if no transaction is open
 * @param rowids whether the caller needs {@link Results.Result#insertedRowid}. If false, the database may omit rowids
 *     inside a transaction. This avoids conflicts: if concurrent inserts change the rowids that the transaction's rows
 *     get, the transaction can still commit, because the client never saw them
 * @param dates how the client stores dates, which the database compares with its record
 */
public record Request(
        String sql,
        List<@Nullable Object[]> parameters,
        int pageRows,
        int timeoutMillis,
        Transaction transaction,
        boolean rowids,
        Dates dates) {
    /** A client's way to store dates. The order of the constants is part of the wire format. */
    public enum Dates {
        /** The client has its own way to store dates, like the HTTP clients, and is neither checked nor recorded. */
        NONE,
        /** The client is the shell, which runs hand-written SQL and dumps. */
        SHELL,
        /** The client uses the default form, and this request binds no date. */
        DEFAULT,
        /** This request binds a date in the default form. */
        BOUND,
        /** The client has named another {@code date_class} than the default. */
        EXPLICIT,
        /** The client predates the record, and may store dates in any form. */
        OLD_DRIVER
    }

    private static final List<@Nullable Object[]> NO_PARAMETERS = List.<@Nullable Object[]>of(new Object[0]);

    /** The number of rows in the first page of a request that {@link #of(String)} creates. */
    public static final int PAGE_ROWS = 256;

    /** Creates a request whose results include the rowids of inserted rows. */
    public Request(
            String sql, List<@Nullable Object[]> parameters, int pageRows, int timeoutMillis, Transaction transaction) {
        this(sql, parameters, pageRows, timeoutMillis, transaction, true, Dates.NONE);
    }

    /** Returns a copy of this request with different settings for its implicit transaction. */
    public Request in(Transaction changed) {
        return new Request(sql, parameters, pageRows, timeoutMillis, changed, rowids, dates);
    }

    /** Returns a copy of this request with another timeout. */
    public Request withTimeout(int millis) {
        return new Request(sql, parameters, pageRows, millis, transaction, rowids, dates);
    }

    /** Returns a request without parameters, with default settings. */
    public static Request of(String sql) {
        return new Request(sql, NO_PARAMETERS, PAGE_ROWS, 0, Transaction.DEFERRED);
    }

    /** Returns a request with one parameter set, with default settings. */
    public static Request of(String sql, @Nullable Object... parameters) {
        return new Request(sql, List.<@Nullable Object[]>of(parameters), PAGE_ROWS, 0, Transaction.DEFERRED);
    }
}
