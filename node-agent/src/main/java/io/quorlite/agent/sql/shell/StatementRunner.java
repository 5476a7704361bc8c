package io.quorlite.agent.sql.shell;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs statements and streams their results. Not thread-safe, except for {@link #cancel}. */
final class StatementRunner {
    /** The savepoint that undoes a failed statement of {@link MergedInserts}. */
    private static final String MERGED = "\"merged inserts\"";

    /** The number of rows between checks for a closed output pipe. */
    private static final int OUTPUT_CHECK_ROWS = 1_000;

    private final Database database;
    private final PrintWriter out;
    private final BooleanSupplier outputClosed;
    private final AtomicReference<@Nullable Statement> running = new AtomicReference<>();

    /**
     * Creates a runner that prints results to {@code out}.
     *
     * @param outputClosed returns true if {@code out} is a pipe that its reader has closed
     */
    StatementRunner(Database database, PrintWriter out, BooleanSupplier outputClosed) {
        this.database = database;
        this.out = out;
        this.outputClosed = outputClosed;
    }

    /**
     * Runs one SQL statement and prints its result rows.
     *
     * @param printRowCount whether to also print the number of returned or changed rows
     */
    void run(ShellStatement sql, ShellSettings settings, boolean printRowCount) throws SQLException, IOException {
        database.prepare(sql.words());
        try (Statement statement = database.connection().createStatement()) {
            running.set(statement);
            if (statement.execute(sql.text())) {
                try (ResultSet rows = statement.getResultSet()) {
                    long count = write(rows, settings.mode().writer(out, settings));
                    if (printRowCount) {
                        out.print(count == 1 ? "(1 row)\n" : "(" + count + " rows)\n");
                    }
                }
            } else if (printRowCount && sql.sql().changesRows()) {
                int count = statement.getUpdateCount();
                out.print(count == 1 ? "(1 row changed)\n" : "(" + count + " rows changed)\n");
            }
        } finally {
            running.set(null);
            out.flush();
        }
    }

    /**
     * Runs a statement in an open transaction. Returns false if it has failed and was undone, so that the transaction
     * can continue. The caller then repeats the rows, so a savepoint ensures that none of them remains.
     */
    boolean tryWrite(String sql) throws SQLException {
        try (Statement statement = database.connection().createStatement()) {
            running.set(statement);
            statement.execute("SAVEPOINT " + MERGED);
            try {
                statement.execute(sql);
            } catch (SQLException e) {
                if (SqlErrors.exitCode(String.valueOf(e.getSQLState())) != ErrorKind.USAGE
                        || !database.connection().unwrap(Session.class).inTransaction()
                        || Condition.CANCELLED.sqlState().equals(e.getSQLState())) {
                    throw e;
                }
                statement.execute("ROLLBACK TO " + MERGED + "; RELEASE " + MERGED);
                return false;
            }
            statement.execute("RELEASE " + MERGED);
            return true;
        } finally {
            running.set(null);
        }
    }

    private long write(ResultSet rows, RowsWriter writer) throws SQLException {
        writer.begin(Catalog.names(rows.getMetaData()));
        @Nullable Object[] cells = new Object[rows.getMetaData().getColumnCount()];
        long count = 0;
        while (rows.next()) {
            for (int i = 0; i < cells.length; i++) {
                cells[i] = rows.getObject(i + 1);
            }
            writer.row(cells);
            if (++count % OUTPUT_CHECK_ROWS == 0 && outputClosed.getAsBoolean()) {
                return count;
            }
        }
        writer.end();
        return count;
    }

    /** Cancels the running statement, if there is one. */
    void cancel() throws SQLException {
        database.cancel();
        Statement statement = running.get();
        if (statement != null) {
            statement.cancel();
        }
    }
}
