package io.quorlite.jdbc.session.internal.remote;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The wire format of the responses to remote SQL calls: results, row pages, statement descriptions and errors. */
final class SessionResponse {
    static final int IN_TRANSACTION = 1;
    static final int FAILED = 2;

    /** The session has TEMP objects or changed settings. */
    static final int CONNECTION_STATE = 4;

    /**
     * The session is permanently unusable: it has lost its TEMP objects or settings, or its database was replaced or
     * dropped.
     */
    static final int UNUSABLE = 8;

    /** Returns the flags that describe the state of a session. */
    static int flags(Session session) {
        int state = session.gaveUp() ? UNUSABLE : session.hasConnectionState() ? CONNECTION_STATE : 0;
        return (session.inTransaction() ? IN_TRANSACTION : 0) | state;
    }

    private static final int NO_ROWS = 0;
    private static final int ROWS = 1;
    private static final int ROWS_WITH_UTC_DATES = 2; // older clients read any other value than 0 as ROWS

    private static final int NOT_NULL = 1;
    private static final int AUTO_INCREMENT = 2;

    private SessionResponse() {}

    static void write(ByteWriter out, SessionException failure) {
        out.text(failure.sqlState())
                .number(failure.code())
                .text(failure.getMessage())
                .octet(failure.isLeaderChange() ? 1 : 0);
    }

    static SessionException failure(ByteReader in) {
        SessionException failure = new SessionException(in.text(), in.integer(), in.text());
        // A leader of the previous release sends no flag.
        boolean leaderChange = in.remaining() > 0
                ? in.octet() != 0
                : failure.is(Condition.CONFLICT) && failure.getMessage().contains("the leader changed");
        return leaderChange ? SessionException.ofLeaderChange(failure.getMessage()) : failure;
    }

    static void write(ByteWriter out, Results results) {
        out.number(results.all().size());
        for (Result result : results.all()) {
            out.number(result.changes()).value(result.insertedRowid());
            Rows rows = result.rows();
            out.octet(rows == null ? NO_ROWS : rows.utcDates() ? ROWS_WITH_UTC_DATES : ROWS);
            if (rows != null) {
                write(out, rows.columns());
                write(out, rows.first());
            }
        }
    }

    static Results results(ByteReader in) {
        List<Result> results = new ArrayList<>();
        for (int count = in.count(); count > 0; count--) {
            long changes = in.number();
            Long rowid = in.value() instanceof Long number ? number : null;
            int kind = in.octet();
            Rows rows = kind == NO_ROWS ? null : new Rows(columns(in), page(in), kind == ROWS_WITH_UTC_DATES);
            results.add(new Result(rows, changes, rowid));
        }
        return new Results(results);
    }

    static void write(ByteWriter out, Description description) {
        out.number(description.parameters());
        write(out, description.columns());
    }

    static Description description(ByteReader in) {
        return new Description(in.integer(), columns(in));
    }

    private static void write(ByteWriter out, List<Column> columns) {
        out.number(columns.size());
        for (Column column : columns) {
            out.text(column.label()).optional(column.declaredType()).optional(column.table());
            out.number((column.notNull() ? NOT_NULL : 0) | (column.autoIncrement() ? AUTO_INCREMENT : 0));
        }
    }

    private static List<Column> columns(ByteReader in) {
        List<Column> columns = new ArrayList<>();
        for (int count = in.count(); count > 0; count--) {
            String label = in.text();
            String type = in.optional();
            String table = in.optional();
            long flags = in.number();
            columns.add(new Column(label, type, table, (flags & NOT_NULL) != 0, (flags & AUTO_INCREMENT) != 0));
        }
        return columns;
    }

    static void write(ByteWriter out, Page page) {
        List<@Nullable Object[]> rows = page.rows();
        out.number(page.cursor())
                .number(rows.isEmpty() ? 0 : rows.get(0).length)
                .number(rows.size());
        for (@Nullable Object[] row : rows) {
            for (Object value : row) {
                out.value(value);
            }
        }
    }

    static Page page(ByteReader in) {
        long cursor = in.number();
        int width = in.count();
        int count = in.count();
        if (width == 0 && count > 0) {
            throw new MalformedMessageException("a result page has rows but no columns");
        }
        List<@Nullable Object[]> rows = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            @Nullable Object[] row = new Object[width];
            for (int column = 0; column < width; column++) {
                row[column] = in.value();
            }
            rows.add(row);
        }
        return new Page(rows, cursor);
    }
}
