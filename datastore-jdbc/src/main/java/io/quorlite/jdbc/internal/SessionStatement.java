package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.DateForm;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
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
import org.jspecify.annotations.Nullable;

/**
 * The JDBC {@code Statement}. An SQL string may contain several statements, whose results are returned in order. The
 * settings are in {@link StatementOptions}.
 */
class SessionStatement extends StatementOptions {
    private static final List<@Nullable Object[]> NO_PARAMETERS = List.<@Nullable Object[]>of(new Object[0]);
    private static final String LAST_ROWID = "SELECT last_insert_rowid()";
    private static final Column ROWID = new Column("last_insert_rowid()", "INTEGER", null, true, true);

    final TransactionState transactionState;
    private final SessionConnection connection;
    private List<Result> results = List.of();
    private int at; // index of the current result
    private @Nullable PagedResultSet currentResultSet;
    private @Nullable List<Rows> keys; // generated keys from RETURNING; null if the keys are rowids
    private String lastSql = "";
    private List<String> batch = new ArrayList<>();

    SessionStatement(SessionConnection connection, TransactionState transactionState) {
        this.connection = connection;
        this.transactionState = transactionState;
    }

    /** Executes an SQL string, and replaces this JDBC statement's previous results with the new results. */
    final void run(String sql, List<@Nullable Object[]> parameters, GeneratedKeys wanted) throws SQLException {
        requireOpen();
        discardResults();
        int pageRows = firstPage(parameters.size() > 1 || SqlText.split(sql).size() > 1);
        List<Result> all = execute(wanted.withReturning(sql), parameters, pageRows, wanted.wanted());
        lastSql = sql;
        if (wanted.addsReturning(sql)) {
            keys = all.stream().map(Result::rows).filter(Objects::nonNull).toList();
            results = all.stream()
                    .map(result -> new Result(null, result.changes(), result.insertedRowid()))
                    .toList();
        } else {
            results = all;
        }
    }

    private List<Result> execute(String sql, List<@Nullable Object[]> parameters, int pageRows, boolean rowids)
            throws SQLException {
        int timeoutMillis = timeoutMillis(connection.getNetworkTimeout());
        return transactionState
                .execute(this, sql, parameters, pageRows, timeoutMillis, rowids)
                .all();
    }

    /**
     * Returns the rowids that the last execution inserted, for {@code getGeneratedKeys()}. If the execution did not
     * request generated keys, queries {@code last_insert_rowid()}, which gives only the last rowid.
     */
    private List<Rows> rowids() throws SQLException {
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (Result result : results) {
            if (result.insertedRowid() != null) {
                rows.add(new Object[] {result.insertedRowid()});
            }
        }
        if (rows.isEmpty() && new Results(results).haveInserted(lastSql)) {
            Result last = execute(LAST_ROWID, NO_PARAMETERS, 1, false).get(0);
            rows.addAll(Objects.requireNonNull(last.rows()).first().rows());
        }
        return List.of(new Rows(List.of(ROWID), new Page(rows, Page.END)));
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
            keys.forEach(rows -> transactionState.discard(rows.first().cursor()));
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
     * Returns the generated keys of the last execution: the columns that were requested by name, or otherwise the rowid
     * of the last row that each statement inserted.
     */
    @Override
    public ResultSet getGeneratedKeys() throws SQLException {
        requireOpen();
        List<Rows> rows = keys == null ? rowids() : keys;
        keys = null;
        List<Column> columns = rows.isEmpty() ? List.of(ROWID) : rows.get(0).columns();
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
        return execute(sql, GeneratedKeys.ROWIDS);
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

    /** Sends the whole batch as one request, which takes effect atomically. */
    @Override
    public long[] executeLargeBatch() throws SQLException {
        List<String> texts = batch;
        clearBatch();
        if (texts.isEmpty()) {
            return new long[0];
        }
        runBatch(String.join("\n;\n", texts), NO_PARAMETERS, GeneratedKeys.NONE, texts.size());
        long[] changes = new long[texts.size()];
        int result = 0;
        for (int i = 0; i < changes.length; i++) {
            for (SqlText ignored : SqlText.split(texts.get(i))) {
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
            int[] none = new int[size];
            Arrays.fill(none, EXECUTE_FAILED);
            BatchUpdateException failure =
                    new BatchUpdateException(e.getMessage(), e.getSQLState(), e.getErrorCode(), none, e);
            failure.setNextException(e);
            throw failure;
        }
        long[] changes = new long[parameters.size()];
        for (int i = 0; i < results.size(); i++) {
            changes[(int) ((long) i * changes.length / results.size())] +=
                    results.get(i).changes();
        }
        return changes;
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
