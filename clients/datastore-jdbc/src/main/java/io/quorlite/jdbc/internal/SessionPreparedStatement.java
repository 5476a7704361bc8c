package io.quorlite.jdbc.internal;

import io.quorlite.jdbc.internal.value.JooqStrings;
import io.quorlite.jdbc.internal.value.Setters;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import java.sql.ParameterMetaData;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC {@code PreparedStatement}. It holds only the SQL string and parameters; the database caches the compiled
 * statement.
 */
final class SessionPreparedStatement extends SessionStatement implements Setters {
    /** The maximum number of parameters in a statement, which is SQLite's {@code SQLITE_MAX_VARIABLE_NUMBER}. */
    private static final int MAX_PARAMETERS = 32_766;

    private static final Object UNSET = new Object();

    private final String sql;
    private final GeneratedKeys keys;
    private @Nullable Object[] parameters = {};
    private List<@Nullable Object[]> batch = new ArrayList<>();
    private @Nullable JooqStrings jooqStrings;

    SessionPreparedStatement(
            SessionConnection connection, TransactionState transactionState, String sql, GeneratedKeys keys) {
        super(connection, transactionState);
        this.sql = sql;
        this.keys = keys;
    }

    @Override
    public JooqStrings jooqStrings() {
        if (jooqStrings == null) {
            jooqStrings = new JooqStrings();
        }
        return jooqStrings;
    }

    @Override
    public void set(int parameter, @Nullable Object value) throws SQLException {
        requireOpen();
        if (parameter < 1 || parameter > MAX_PARAMETERS) {
            throw SqlExceptions.of(
                    Condition.PARAMETERS,
                    "parameter index " + parameter + " is out of range: it must be between 1 and " + MAX_PARAMETERS);
        }
        int had = parameters.length;
        if (parameter > had) {
            parameters = Arrays.copyOf(parameters, parameter);
            Arrays.fill(parameters, had, parameter, UNSET);
        }
        parameters[parameter - 1] = value;
    }

    private @Nullable Object[] values() throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i] == UNSET) {
                throw SqlExceptions.of(
                        Condition.PARAMETERS, "parameter " + (i + 1) + " is not set; use setNull() for NULL");
            }
        }
        return parameters.clone();
    }

    @Override
    public void clearParameters() throws SQLException {
        requireOpen();
        parameters = new Object[0];
    }

    @Override
    public boolean execute() throws SQLException {
        run(sql, List.<@Nullable Object[]>of(values()), keys);
        return hasRows();
    }

    @Override
    public ResultSet executeQuery() throws SQLException {
        execute();
        return query();
    }

    @Override
    public long executeLargeUpdate() throws SQLException {
        execute();
        return changes();
    }

    @Override
    public int executeUpdate() throws SQLException {
        return (int) executeLargeUpdate();
    }

    @Override
    public void addBatch() throws SQLException {
        requireOpen();
        batch.add(values());
    }

    @Override
    public void clearBatch() throws SQLException {
        requireOpen();
        batch = new ArrayList<>();
    }

    @Override
    public long[] executeLargeBatch() throws SQLException {
        List<@Nullable Object[]> sets = batch;
        clearBatch();
        return sets.isEmpty() ? new long[0] : runBatch(sql, sets, keys, sets.size());
    }

    @Override
    boolean execute(String other, GeneratedKeys wanted) throws SQLException {
        throw sqlNotAllowed();
    }

    @Override
    public void addBatch(String other) throws SQLException {
        throw sqlNotAllowed();
    }

    private static SQLException sqlNotAllowed() {
        return SqlExceptions.of(
                Condition.OTHER,
                "cannot pass an SQL string to a PreparedStatement; use createStatement() to run other SQL");
    }

    /** Returns the result columns without executing the statement, or null if it has no result set. */
    @Override
    public @Nullable ResultSetMetaData getMetaData() throws SQLException {
        requireOpen();
        List<Column> columns = transactionState.describe(sql).columns();
        return columns.isEmpty() ? null : new ColumnsMetaData(columns, () -> new Object[0]);
    }

    @Override
    public ParameterMetaData getParameterMetaData() throws SQLException {
        requireOpen();
        return new ParametersMetaData(() -> transactionState.describe(sql).parameters());
    }
}
