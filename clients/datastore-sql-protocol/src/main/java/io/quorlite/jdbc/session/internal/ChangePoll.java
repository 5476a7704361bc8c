package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.ChangeNotification;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The request with which a session waits for its next {@link ChangeNotification}. It has the form of a query, so that
 * the wire protocol is unchanged, but SQLite never sees it. The first poll of a session, or of other tables, returns at
 * once that anything may have changed.
 *
 * @param tables the tables to follow; empty for all
 */
public record ChangePoll(Set<String> tables, long waitMillis) {
    /** The longest wait of one poll. The server checks the client's permission and the quorum after each wait. */
    public static final long WAIT_MILLIS_MAX = 5_000;

    private static final String SQL = "SELECT quorlite_changes(?, ?)";
    private static final String SEPARATOR = "\0";
    private static final int NAMES_LENGTH_MAX = 16 << 10;
    private static final List<Column> COLUMNS = Stream.of("position", "tables")
            .map(name -> new Column(name, null, null, false, false))
            .toList();

    public ChangePoll {
        tables = filter(tables);
        waitMillis = Math.max(0, Math.min(waitMillis, WAIT_MILLIS_MAX));
    }

    /**
     * Returns the names of the tables to follow, in lower case.
     *
     * @throws IllegalArgumentException if the names are too long together
     */
    public static Set<String> filter(Collection<String> tables) {
        if (tables.stream().mapToLong(name -> name.length() + 1).sum() > NAMES_LENGTH_MAX) {
            throw new IllegalArgumentException("the names of the tables to follow exceed " + NAMES_LENGTH_MAX
                    + " characters; follow the whole database instead");
        }
        return tables.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    public static boolean is(Request request) {
        return request.sql().equals(SQL);
    }

    /** Decodes a request for which {@link #is} holds. */
    public static ChangePoll of(Request request) throws SessionException {
        @Nullable Object[] values =
                request.parameters().size() == 1 ? request.parameters().get(0) : new Object[0];
        if (values.length == 2
                && values[0] instanceof String names
                && names.length() < NAMES_LENGTH_MAX
                && values[1] instanceof Long millis) {
            return new ChangePoll(names.isEmpty() ? Set.of() : split(names), millis);
        }
        throw new SessionException(
                Condition.PARAMETERS, "quorlite_changes() needs table names and a time; use QuorliteDataSource.listen");
    }

    private static Set<String> split(String names) {
        return new HashSet<>(List.of(names.split(SEPARATOR, -1)));
    }

    /** Encodes the response: one row, or none if the wait has timed out. */
    public static Results response(@Nullable ChangeNotification change) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (change != null) {
            rows.add(new @Nullable Object[] {
                change.position(), change.all() ? null : String.join(SEPARATOR, change.tables())
            });
        }
        return new Results(List.of(new Results.Result(new Results.Rows(COLUMNS, new Page(rows, Page.END)), 0, null)));
    }

    /** Sends the poll, and blocks. Returns null if nothing has changed in time. */
    public @Nullable ChangeNotification send(Session session) throws SessionException {
        Results results = session.execute(Request.of(SQL, String.join(SEPARATOR, tables), waitMillis));
        List<@Nullable Object[]> rows =
                Objects.requireNonNull(results.all().get(0).rows()).first().rows();
        if (rows.isEmpty()) {
            return null;
        }
        long position = (Long) Objects.requireNonNull(rows.get(0)[0]);
        return rows.get(0)[1] instanceof String names
                ? new ChangeNotification(position, false, split(names))
                : new ChangeNotification(position, true, Set.of());
    }
}
