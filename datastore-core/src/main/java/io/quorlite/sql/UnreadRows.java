package io.quorlite.sql;

import io.quorlite.jdbc.session.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a query that its client has not asked for yet: SQLite looks for them when they are wanted, on a connection that stays
 * with this state of the database until then. Not thread-safe.
 */
final class UnreadRows {
    private final SqlReader reader;
    private final StatementTraits traits;
    private final PreparedStatements.Open query;
    private final long askedMillis;
    private final SeededNumbers numbers;
    private @Nullable Object @Nullable [] next; // one ahead: the last page has to know that it is the last
    private Runnable whenClosed = () -> {};
    private boolean failed;
    private boolean closed;

    /**
     * @param query has begun on {@code reader}
     * @param askedMillis when the client asked: to functions of time it is still that time
     */
    UnreadRows(
            SqlReader reader,
            StatementTraits traits,
            PreparedStatements.Open query,
            long askedMillis,
            SeededNumbers numbers) {
        this.traits = traits;
        this.reader = reader;
        this.query = query;
        this.askedMillis = askedMillis;
        this.numbers = numbers;
    }

    SqlReader reader() {
        return reader;
    }

    String sql() {
        return traits.sql();
    }

    List<Column> columns() {
        return query.columns();
    }

    /** Returns the size of the row that was read ahead. */
    long heldBytes() {
        return next == null ? 0 : Answers.bytes(next);
    }

    boolean isAtEnd() {
        return next == null;
    }

    /** Nobody reads on: what it needs is free. */
    boolean isClosed() {
        return closed;
    }

    /** Runs once, when nothing is read here any more. */
    void whenClosed(Runnable then) {
        whenClosed = then;
    }

    /** The next rows, one at least where there is one. It closes behind the last. */
    List<@Nullable Object[]> read(int rowsMax, long bytesMax) throws SqlFailure {
        List<@Nullable Object[]> rows = new ArrayList<>();
        SessionMemory.Account account = reader.limits().account();
        failed = true;
        try {
            reader.run(traits, askedMillis, numbers, () -> {
                long bytes = 0;
                for (boolean more = true;
                        more;
                        more = next != null
                                && rows.size() < rowsMax
                                && bytes < bytesMax
                                && (rows.isEmpty() || !account.isScarce())) {
                    if (next != null) {
                        rows.add(next);
                        bytes += Answers.bytes(next);
                    }
                    next = query.next();
                }
                return true;
            });
            failed = false;
            return rows;
        } finally {
            if (failed || next == null) {
                close();
            }
        }
    }

    /** May be called again. */
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        next = null;
        try {
            query.close(failed);
        } catch (SQLException e) {
            // it ends with its connection, at the latest
        } finally {
            whenClosed.run();
        }
    }
}
