package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.DateForm;
import io.quorlite.jdbc.internal.value.JooqStrings;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.DriverPragma;
import io.quorlite.jdbc.session.internal.SqlText;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC {@code Statement}. An SQL string may contain several statements, whose results are returned in order. The
 * settings are in {@link StatementOptions}.
 */
class SessionStatement extends StatementOptions {
    private static final List<@Nullable Object[]> NO_PARAMETERS = List.<@Nullable Object[]>of(new Object[0]);

    /** The statements that end or begin a transaction, so that a batch with one of them is not atomic. */
    private static final Set<String> TRANSACTION_CONTROL = Set.of("BEGIN", "COMMIT", "END", "ROLLBACK", "RELEASE");

    final TransactionState transactionState;
    private final SessionConnection connection;
    private List<Result> results = List.of();
    private int at; // index of the current result
    private @Nullable PagedResultSet currentResultSet;
    private @Nullable ReturnedKeys keys; // null unless the last execution succeeded
    private long insertsAtExecution; // the connection's count at this statement's last insert
    private List<String> batch = new ArrayList<>();

    SessionStatement(SessionConnection connection, TransactionState transactionState) {
        this.connection = connection;
        this.transactionState = transactionState;
    }

    /** Executes an SQL string, and replaces this JDBC statement's previous results with the new results. */
    final void run(String sql, List<@Nullable Object[]> parameters, GeneratedKeys wanted) throws SQLException {
        requireOpen();
        discardResults();
        List<SqlText> texts = SqlText.split(sql);
        GeneratedKeys named = wanted.named(texts, transactionState);
        int pageRows = firstPage(parameters.size() > 1 || texts.size() > 1);
        for (int i = 0; i < texts.size(); i++) {
            if (texts.get(i).inserts()) {
                insertsAtExecution = connection.inserts.incrementAndGet();
            }
        }
        keys = new ReturnedKeys(
                named, texts, execute(named.withReturning(sql, texts), parameters, pageRows, named.wanted()));
        results = keys.results();
    }

    private List<Result> execute(String sql, List<@Nullable Object[]> parameters, int pageRows, boolean rowids)
            throws SQLException {
        JooqStrings.rejectInlined(sql, dates());
        int timeoutMillis = timeoutMillis(connection.getNetworkTimeout());
        return transactionState
                .execute(this, sql, parameters, pageRows, timeoutMillis, rowids)
                .all();
    }

    private List<@Nullable Object[]> firstRow(String query, @Nullable Object... parameters) throws SQLException {
        Result result = execute(query, List.<@Nullable Object[]>of(parameters), 1, false)
                .get(0);
        Page page = Objects.requireNonNull(result.rows()).first();
        transactionState.discard(page.cursor());
        return page.rows();
    }

    /** Discards the unread results of the previous execution. */
    private void discardResults() throws SQLException {
        PagedResultSet open = currentResultSet;
        currentResultSet = null;
        if (open != null) {
            open.close();
        }
        for (; at < results.size(); at++) {
            Rows rows = results.get(at).rows();
            if (rows != null && open == null) {
                transactionState.discard(rows.first().cursor());
            }
            open = null;
        }
        results = List.of();
        if (keys != null) {
            keys.untaken().forEach(rows -> transactionState.discard(rows.first().cursor()));
            keys = null;
        }
        at = 0;
    }

    private @Nullable Result current() {
        return at < results.size() ? results.get(at) : null;
    }

    final boolean hasRows() {
        Result result = current();
        return result != null && result.rows() != null;
    }

    /** Advances to the first result that is a result set, and returns it. */
    final ResultSet query() throws SQLException {
        while (current() != null && !hasRows()) {
            at++;
        }
        ResultSet rows = getResultSet();
        if (rows == null) {
            throw SqlExceptions.of(
                    Condition.OTHER,
                    "the statement was executed but returned no result set; use execute() or executeUpdate()");
        }
        return rows;
    }

    /** Returns the number of rows that all statements of the last execution changed. */
    final long changes() {
        long changes = 0;
        for (Result result : results) {
            changes += result.changes();
        }
        return changes;
    }

    public final DateForm dates() {
        return transactionState.dates().written();
    }

    @Override
    public @Nullable ResultSet getResultSet() throws SQLException {
        requireOpen();
        Result result = current();
        if (currentResultSet == null && result != null && result.rows() != null) {
            currentResultSet = new PagedResultSet(
                    this,
                    result.rows().columns(),
                    cursor(List.of(result.rows())),
                    transactionState.dates().of(result.rows()));
        }
        return currentResultSet;
    }

    private RowCursor cursor(List<Rows> rows) {
        return new RowCursor(transactionState, this, rows, getFetchSize(), getMaxRows());
    }

    @Override
    public long getLargeUpdateCount() {
        Result result = current();
        return result == null || hasRows() ? -1 : result.changes();
    }

    @Override
    public int getUpdateCount() {
        return (int) getLargeUpdateCount();
    }

    @Override
    public boolean getMoreResults(int which) throws SQLException {
        requireOpen();
        if (which != CLOSE_CURRENT_RESULT) {
            throw SqlExceptions.unsupported(
                    "only CLOSE_CURRENT_RESULT is supported: a statement has one open result set at a time");
        }
        getResultSet(); // creates the current result set if necessary, so that its cursor is closed below
        PagedResultSet open = currentResultSet;
        currentResultSet = null;
        if (open != null) {
            open.close();
        }
        at = Math.min(at + 1, results.size());
        return hasRows();
    }

    @Override
    public boolean getMoreResults() throws SQLException {
        return getMoreResults(CLOSE_CURRENT_RESULT);
    }

    /**
     * Returns the generated keys of the last execution: the columns that were requested by name or index, or otherwise
     * the rowid of the last row that each statement inserted.
     */
    @Override
    public ResultSet getGeneratedKeys() throws SQLException {
        requireOpen();
        List<Rows> rows =
                keys == null ? List.of() : keys.take(this::firstRow, insertsAtExecution == connection.inserts.get());
        List<Column> columns =
                rows.isEmpty() ? List.of(ReturnedKeys.ROWID) : rows.get(0).columns();
        return new PagedResultSet(
                null,
                columns,
                new RowCursor(transactionState, this, rows, getFetchSize(), 0),
                rows.isEmpty() ? dates() : transactionState.dates().of(rows.get(0)));
    }

    boolean execute(String sql, GeneratedKeys wanted) throws SQLException {
        run(sql, NO_PARAMETERS, wanted);
        return hasRows();
    }

    @Override
    public final boolean execute(String sql) throws SQLException {
        return execute(sql, GeneratedKeys.NONE);
    }

    @Override
    public final boolean execute(String sql, int wanted) throws SQLException {
        return execute(sql, GeneratedKeys.of(wanted));
    }

    @Override
    public final boolean execute(String sql, int[] columns) throws SQLException {
        return execute(sql, GeneratedKeys.of(columns));
    }

    @Override
    public final boolean execute(String sql, String[] columns) throws SQLException {
        return execute(sql, GeneratedKeys.of(columns));
    }

    @Override
    public final ResultSet executeQuery(String sql) throws SQLException {
        execute(sql, GeneratedKeys.NONE);
        return query();
    }

    @Override
    public final long executeLargeUpdate(String sql) throws SQLException {
        execute(sql, GeneratedKeys.NONE);
        return changes();
    }

    @Override
    public final int executeUpdate(String sql) throws SQLException {
        return (int) executeLargeUpdate(sql);
    }

    @Override
    public final int executeUpdate(String sql, int wanted) throws SQLException {
        execute(sql, wanted);
        return (int) changes();
    }

    @Override
    public final int executeUpdate(String sql, int[] columns) throws SQLException {
        execute(sql, columns);
        return (int) changes();
    }

    @Override
    public final int executeUpdate(String sql, String[] columns) throws SQLException {
        execute(sql, columns);
        return (int) changes();
    }

    @Override
    public void addBatch(String sql) throws SQLException {
        requireOpen();
        batch.add(sql);
    }

    @Override
    public void clearBatch() throws SQLException {
        requireOpen();
        batch = new ArrayList<>();
    }

    /** Sends the whole batch as one request. */
    @Override
    public long[] executeLargeBatch() throws SQLException {
        List<String> texts = batch;
        clearBatch();
        if (texts.isEmpty()) {
            return new long[0];
        }
        List<List<SqlText>> entries = texts.stream().map(SqlText::split).toList();
        List<SqlText> statements = entries.stream().flatMap(List::stream).toList();
        String sql = statements.stream().map(SqlText::sql).collect(Collectors.joining("\n;\n"));
        if (!SqlText.split(sql).equals(statements)) {
            throw nothingExecuted(
                    SqlExceptions.of(
                            Condition.SYNTAX,
                            "the batch was not executed, because an entry ends inside a quoted string or a trigger;"
                                    + " complete that entry"),
                    texts.size());
        }
        runBatch(sql, NO_PARAMETERS, GeneratedKeys.NONE, texts.size());
        long[] changes = new long[texts.size()];
        int result = 0;
        for (int i = 0; i < changes.length; i++) {
            for (SqlText ignored : entries.get(i)) {
                changes[i] += results.get(result++).changes();
            }
        }
        return changes;
    }

    @Override
    public final int[] executeBatch() throws SQLException {
        return Arrays.stream(executeLargeBatch())
                .mapToInt(changes -> (int) changes)
                .toArray();
    }

    /** Executes a batch, and returns the update count of each parameter set. */
    final long[] runBatch(String sql, List<@Nullable Object[]> parameters, GeneratedKeys wanted, int size)
            throws SQLException {
        try {
            run(sql, parameters, wanted);
        } catch (SQLNonTransientConnectionException e) {
            throw e; // the outcome may be unknown, so it must not be reported as EXECUTE_FAILED
        } catch (SQLException e) {
            throw isAtomic(SqlText.split(sql)) ? nothingExecuted(e, size) : partlyExecuted(e);
        }
        long[] changes = new long[parameters.size()];
        if (results.size() != changes.length * SqlText.split(sql).size()) {
            Arrays.fill(changes, SUCCESS_NO_INFO); // the driver ran its pragmas once, and not for each parameter set
            return changes;
        }
        for (int i = 0; i < results.size(); i++) {
            changes[(int) ((long) i * changes.length / results.size())] +=
                    results.get(i).changes();
        }
        return changes;
    }

    private static boolean isAtomic(List<SqlText> texts) {
        return texts.size() <= 1
                || !DriverPragma.isIn(texts)
                        && texts.stream().noneMatch(text -> TRANSACTION_CONTROL.contains(text.verb()));
    }

    private static BatchUpdateException nothingExecuted(SQLException cause, int size) {
        int[] none = new int[size];
        Arrays.fill(none, EXECUTE_FAILED);
        BatchUpdateException failure =
                new BatchUpdateException(cause.getMessage(), cause.getSQLState(), cause.getErrorCode(), none, cause);
        failure.setNextException(cause);
        return failure;
    }

    /**
     * Returns the error of a batch that is not atomic. It is no {@link BatchUpdateException}, because the database does
     * not report which statement failed, and any update counts would claim to know.
     */
    private static SQLException partlyExecuted(SQLException cause) {
        SQLException failure = SqlExceptions.of(new SessionException(
                Objects.requireNonNullElse(cause.getSQLState(), Condition.OTHER.sqlState()),
                cause.getErrorCode(),
                cause.getMessage() + "; earlier statements of the batch may have taken effect, because it contains"
                        + " transaction control, PRAGMA foreign_keys or PRAGMA query_only"));
        failure.setNextException(cause);
        return failure;
    }

    @Override
    public void cancel() throws SQLException {
        requireOpen();
        transactionState.cancel(this);
    }

    /**
     * Notifies this statement that one of its result sets was closed. Closes the statement if that was its current
     * result set and {@code closeOnCompletion()} was called.
     */
    final void closed(PagedResultSet result) throws SQLException {
        if (result == currentResultSet && isCloseOnCompletion()) {
            close();
        }
    }

    @Override
    public void close() throws SQLException {
        if (!isClosed()) {
            super.close();
            discardResults();
        }
    }

    @Override
    final void requireOpen() throws SQLException {
        super.requireOpen();
        transactionState.requireOpen();
    }

    @Override
    public final Connection getConnection() {
        return connection;
    }
}
