package io.quorlite.internal.sql.statement;

import io.quorlite.internal.command.SqlValue;
import io.quorlite.internal.sql.common.ChangeCounter;
import io.quorlite.internal.sql.common.SessionMemory;
import io.quorlite.internal.sql.common.ShortErrors;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.common.SqliteError;
import io.quorlite.internal.sql.function.CollationGuard;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Description;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.SafeStmtPtr;

/**
 * An LRU cache of a connection's prepared statements. Preparing a small statement takes as long as running it. Not
 * thread-safe.
 */
final class PreparedStatements {
    private static final int CACHED_MAX = 64;
    private static final int CACHED_LENGTH_MAX = 16 << 10;

    /** The size of the parameters that a cached statement may retain. No session is charged for them. */
    private static final int RETAINED_BYTES_MAX = 1 << 10;

    private final Connection connection;
    private final CollationGuard collations;
    private final Map<String, Prepared> cache = new LinkedHashMap<>(16, 0.75f, true);
    private long schema = ChangeCounter.UNKNOWN;
    private long generation; // counts the calls of invalidate

    PreparedStatements(Connection connection, CollationGuard collations) {
        this.connection = connection;
        this.collations = collations;
    }

    /** A prepared statement and its cached metadata. */
    private static final class Prepared {
        final String sql;
        final PreparedStatement statement;
        final SafeStmtPtr pointer;
        final int parameters;
        final boolean cacheable;
        final long generation;
        long boundBytes;
        private List<Column> columns = List.of();
        private long schema = ChangeCounter.UNKNOWN; // the schema version for which the columns are valid
        private @Nullable ParameterTargets targets; // null until a parameter's value depends on them

        Prepared(String sql, PreparedStatement statement, long generation) throws SQLException {
            this.sql = sql;
            this.generation = generation;
            this.statement = statement;
            this.parameters = statement.getParameterMetaData().getParameterCount();
            this.pointer = ShortErrors.install(statement);
            // A PRAGMA may take effect when it is prepared, so it must be prepared for each execution.
            this.cacheable = sql.length() <= CACHED_LENGTH_MAX && !Pragma.isPragma(sql);
        }

        /**
         * Returns the result columns, cached for each schema version: fetching them from SQLite takes longer than
         * looking up a row.
         */
        List<Column> columns(ResultSet rows, long now) throws SQLException {
            if (now == ChangeCounter.UNKNOWN || schema != now) {
                columns = ResultRowReader.columns(pointer, rows.getMetaData());
                schema = now;
            }
            return columns;
        }
    }

    /**
     * Sets the current version of the database schema. Statements that were cached under another version are prepared
     * again.
     *
     * @param number the version, or {@link ChangeCounter#UNKNOWN} to bypass cached column metadata
     * @return whether the schema may have changed since the previous call
     */
    boolean setSchemaVersion(long number) {
        boolean changed = number != schema || number == ChangeCounter.UNKNOWN;
        schema = number;
        if (changed) {
            invalidate();
        }
        return changed;
    }

    /**
     * Makes all statements be prepared again before their next use. SQLite notices another connection's schema change
     * only when a statement reads the database, which neither {@code EXPLAIN} nor {@link #describe} does.
     */
    void invalidate() {
        generation++;
    }

    /** Runs a statement to completion with one set of parameters. */
    void run(String sql, List<SqlValue> parameters, RowSink sink) throws SQLException {
        Prepared prepared = take(sql);
        try {
            if (execute(prepared, parameters)) {
                read(prepared, sink);
            }
        } catch (SQLException | RuntimeException e) {
            prepared.statement.close(); // after most errors, sqlite-jdbc has already closed the statement
            throw e;
        }
        release(prepared);
    }

    private boolean execute(Prepared prepared, List<SqlValue> parameters) throws SQLException {
        PreparedStatement statement = prepared.statement;
        prepared.boundBytes = 0;
        for (int i = 0; i < parameters.size(); i++) {
            prepared.boundBytes += parameters.get(i).bytes();
            statement.setObject(i + 1, parameters.get(i).toObject());
        }
        collations.beforeStep();
        try {
            return statement.execute();
        } finally {
            collations.afterStep();
        }
    }

    private boolean advance(ResultSet rows) throws SQLException {
        collations.beforeStep();
        try {
            return rows.next();
        } finally {
            collations.afterStep();
        }
    }

    /** Starts a statement whose rows are read on demand. Returns null if it has no result set. */
    @Nullable Open open(String sql, List<SqlValue> parameters, SessionMemory.Account account) throws SQLException {
        Prepared prepared = take(sql);
        try {
            if (execute(prepared, parameters)) {
                return new Open(prepared, account);
            }
        } catch (SQLException | RuntimeException e) {
            prepared.statement.close();
            throw e;
        }
        release(prepared);
        return null;
    }

    /** A running statement with rows left to read. */
    final class Open {
        private final Prepared prepared;
        private final ResultSet rows;
        private final List<Column> columns;
        private final ResultRowReader reader;

        private Open(Prepared prepared, SessionMemory.Account account) throws SQLException {
            this.prepared = prepared;
            this.rows = prepared.statement.getResultSet();
            this.columns = prepared.columns(rows, schema);
            this.reader = new ResultRowReader(prepared.pointer, columns.size(), account);
        }

        List<Column> columns() {
            return columns;
        }

        /** Returns the next row, or null after the last one. */
        @Nullable Object @Nullable [] next() throws SQLException {
            return advance(rows) ? reader.row() : null;
        }

        /**
         * Closes the result set, and returns the statement to the cache unless it failed.
         *
         * @param failed whether SQLite aborted the statement, in which case sqlite-jdbc has closed it
         */
        void close(boolean failed) throws SQLException {
            rows.close();
            if (failed) {
                prepared.statement.close();
            } else {
                release(prepared);
            }
        }
    }

    private void read(Prepared prepared, RowSink sink) throws SQLException {
        try (ResultSet rows = prepared.statement.getResultSet()) {
            List<Column> columns = prepared.columns(rows, schema);
            ResultRowReader reader = new ResultRowReader(prepared.pointer, columns.size(), sink);
            sink.columns(columns);
            while (advance(rows)) {
                sink.row(reader.row());
            }
        }
    }

    /** Describes a statement's parameters and columns without running it. */
    Description describe(StatementTraits traits) throws SqlFailure {
        if (traits.role() == StatementTraits.Role.NOTHING || traits.runsWhenPrepared()) {
            return new Description(0, List.of());
        }
        try {
            Prepared prepared = take(traits.sql());
            Description described =
                    new Description(prepared.parameters, ResultRowReader.columns(prepared.pointer, null));
            release(prepared);
            return described;
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    /**
     * Returns the values to bind for a client's parameter values.
     *
     * @throws SqlFailure if their number differs from the statement's parameter count, or if SQLite would round one
     */
    List<SqlValue> bindable(StatementTraits traits, List<SqlValue> values) throws SqlFailure {
        int wanted = traits.runsWhenPrepared() || traits.hasLiteralRows() ? 0 : parameters(traits.sql());
        if (wanted != values.size()) {
            throw SqlFailure.ofStatement(
                    SQLiteErrorCode.SQLITE_RANGE.code,
                    "wrong number of parameter values: the statement needs " + wanted + ", but got " + values.size());
        }
        List<SqlValue> bound = null;
        ParameterTargets targets = null;
        for (int i = 0; i < wanted; i++) {
            if (ExactNumbers.dependsOnTarget(values.get(i))) {
                if (bound == null || targets == null) {
                    bound = new ArrayList<>(values);
                    targets = targets(traits.sql());
                }
                bound.set(i, ExactNumbers.bind(i + 1, values.get(i), targets.of(i + 1)));
            }
        }
        return bound == null ? values : bound;
    }

    private ParameterTargets targets(String sql) throws SqlFailure {
        try {
            Prepared prepared = take(sql);
            try {
                if (prepared.targets == null) {
                    prepared.targets = ParameterTargets.of(connection, sql);
                }
                return prepared.targets;
            } finally {
                release(prepared);
            }
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    private int parameters(String sql) throws SqlFailure {
        Prepared known = cache.get(sql);
        if (known != null) {
            return known.parameters;
        }
        try {
            Prepared prepared = take(sql);
            release(prepared);
            return prepared.parameters;
        } catch (SQLException e) {
            throw SqliteError.of(e).failure();
        }
    }

    /** Takes a statement out of the cache, or prepares it. The caller must pass it to {@link #release} or close it. */
    private Prepared take(String sql) throws SQLException {
        Prepared prepared = cache.remove(sql);
        if (prepared != null && prepared.generation == generation) {
            return prepared;
        }
        if (prepared != null) {
            prepared.statement.close();
        }
        return new Prepared(sql, connection.prepareStatement(sql), generation);
    }

    private void release(Prepared prepared) throws SQLException {
        if (!prepared.cacheable) {
            prepared.statement.close();
            return;
        }
        if (prepared.boundBytes > RETAINED_BYTES_MAX) {
            prepared.statement.clearParameters();
            prepared.boundBytes = 0;
        }
        Prepared other = cache.put(prepared.sql, prepared);
        if (other != null) {
            other.statement.close();
        }
        if (cache.size() > CACHED_MAX) {
            Iterator<Prepared> oldest = cache.values().iterator();
            Prepared evicted = oldest.next();
            oldest.remove();
            evicted.statement.close();
        }
    }

    /** Closes all cached statements, so that none of them blocks dropping a table. */
    void clear() throws SQLException {
        for (Prepared prepared : cache.values()) {
            prepared.statement.close();
        }
        cache.clear();
    }
}
