package io.quorlite.jdbc.internal;

import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Struct;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The JDBC {@code Connection}, which delegates transaction handling to a {@link TransactionState}. */
public final class SessionConnection implements Connection {
    private final TransactionState transactionState;
    private final String url;
    private final ClientInfo clientInfo;
    private volatile int networkTimeoutMillis;

    /** The number of insert statements so far, each of which may change {@code last_insert_rowid()}. */
    final AtomicLong inserts = new AtomicLong();

    public SessionConnection(TransactionState transactionState, String url) {
        this.transactionState = transactionState;
        this.url = url;
        this.clientInfo = new ClientInfo(transactionState);
    }

    TransactionState transactionState() {
        return transactionState;
    }

    /** Throws if binding a date on this connection would fail. The exception's message names the remedies. */
    public void requireDateClass() throws SQLException {
        transactionState.requireDatesAccepted();
    }

    /** Throws unless this connection stores dates in the default form, as the dialects require. */
    public void requireUtcDates() throws SQLException {
        requireDateClass();
        if (transactionState.dates().stated() == Request.Dates.EXPLICIT) {
            throw SqlExceptions.of(
                    Condition.DATE_CLASS,
                    "the dialect needs dates in the default form, utc, but the connection names another form. Convert"
                            + " the database with '" + Step.of("sql convert-dates") + "' (with the Spring Boot starter:"
                            + " quorlite.convert-dates), and remove the options date_class, date_precision and"
                            + " date_string_format");
        }
    }

    String url() {
        return url;
    }

    @Override
    public Statement createStatement() throws SQLException {
        transactionState.requireOpen();
        return new SessionStatement(this, transactionState);
    }

    private PreparedStatement prepare(String sql, GeneratedKeys keys) throws SQLException {
        transactionState.requireOpen();
        return new SessionPreparedStatement(this, transactionState, sql, keys);
    }

    @Override
    public PreparedStatement prepareStatement(String sql) throws SQLException {
        return prepare(SpringDataSql.translateIfGeneratedDelete(sql), GeneratedKeys.NONE);
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int wanted) throws SQLException {
        return prepare(sql, GeneratedKeys.of(wanted));
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int[] columns) throws SQLException {
        return prepare(sql, GeneratedKeys.of(columns));
    }

    @Override
    public PreparedStatement prepareStatement(String sql, String[] columns) throws SQLException {
        return prepare(sql, GeneratedKeys.of(columns));
    }

    @Override
    public Statement createStatement(int type, int concurrency) throws SQLException {
        return createStatement(type, concurrency, ResultSet.CLOSE_CURSORS_AT_COMMIT);
    }

    @Override
    public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
        forwardOnly(type, concurrency, holdability);
        return createStatement();
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency) throws SQLException {
        return prepareStatement(sql, type, concurrency, ResultSet.CLOSE_CURSORS_AT_COMMIT);
    }

    @Override
    public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
            throws SQLException {
        forwardOnly(type, concurrency, holdability);
        return prepareStatement(sql);
    }

    private static void forwardOnly(int type, int concurrency, int holdability) throws SQLException {
        if (type != ResultSet.TYPE_FORWARD_ONLY || concurrency != ResultSet.CONCUR_READ_ONLY) {
            throw SqlExceptions.unsupported("only TYPE_FORWARD_ONLY and CONCUR_READ_ONLY result sets are supported");
        }
        closedAtCommit(holdability);
    }

    private static void closedAtCommit(int holdability) throws SQLException {
        if (holdability != ResultSet.CLOSE_CURSORS_AT_COMMIT) {
            throw SqlExceptions.unsupported("only the holdability CLOSE_CURSORS_AT_COMMIT is supported");
        }
    }

    @Override
    public CallableStatement prepareCall(String sql) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no stored procedures");
    }

    @Override
    public CallableStatement prepareCall(String sql, int type, int concurrency) throws SQLException {
        return prepareCall(sql);
    }

    @Override
    public CallableStatement prepareCall(String sql, int type, int concurrency, int holdability) throws SQLException {
        return prepareCall(sql);
    }

    @Override
    public String nativeSQL(String sql) {
        return sql;
    }

    @Override
    public boolean getAutoCommit() throws SQLException {
        transactionState.requireOpen();
        return transactionState.autoCommit();
    }

    @Override
    public void setAutoCommit(boolean on) throws SQLException {
        transactionState.autoCommit(on);
    }

    @Override
    public void commit() throws SQLException {
        transactionState.commit();
    }

    @Override
    public void rollback() throws SQLException {
        transactionState.rollback();
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        return NamedSavepoint.set(this, null);
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        return NamedSavepoint.set(this, name);
    }

    @Override
    public void rollback(Savepoint savepoint) throws SQLException {
        NamedSavepoint.of(savepoint).rollback(this);
    }

    @Override
    public void releaseSavepoint(Savepoint savepoint) throws SQLException {
        NamedSavepoint.of(savepoint).release(this);
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        transactionState.requireOpen();
        return transactionState.next().readOnly();
    }

    @Override
    public void setReadOnly(boolean on) throws SQLException {
        transactionState.next(transactionState.next().readOnly(on));
    }

    @Override
    public int getTransactionIsolation() throws SQLException {
        transactionState.requireOpen();
        return TRANSACTION_SERIALIZABLE;
    }

    /**
     * Accepts any standard isolation level, but transactions are always serializable. The connection's
     * {@link ReadLevel} controls how stale a read outside a write transaction may be.
     */
    @Override
    public void setTransactionIsolation(int level) throws SQLException {
        transactionState.requireOpen();
        if (level != TRANSACTION_READ_UNCOMMITTED
                && level != TRANSACTION_READ_COMMITTED
                && level != TRANSACTION_REPEATABLE_READ
                && level != TRANSACTION_SERIALIZABLE) {
            throw SqlExceptions.unsupported("unsupported transaction isolation level " + level);
        }
    }

    @Override
    public DatabaseMetaData getMetaData() throws SQLException {
        transactionState.requireOpen();
        return new SchemaMetaData(this);
    }

    @Override
    public boolean isValid(int timeoutSeconds) throws SQLException {
        if (timeoutSeconds < 0) {
            throw new SQLException("the timeout must not be negative: " + timeoutSeconds, "22003");
        }
        return transactionState.isValid((int) Math.min(timeoutSeconds * 1000L, Integer.MAX_VALUE));
    }

    @Override
    public void close() {
        if (!transactionState.closed()) {
            transactionState.close();
        }
    }

    @Override
    public boolean isClosed() {
        return transactionState.closed();
    }

    @Override
    public void abort(Executor executor) {
        close();
    }

    @Override
    public int getNetworkTimeout() {
        return networkTimeoutMillis;
    }

    /**
     * Sets the network timeout. The value is also sent as each statement's timeout, so that the database cancels a slow
     * statement and the connection stays open.
     */
    @Override
    public void setNetworkTimeout(@Nullable Executor executor, int millis) throws SQLException {
        transactionState.requireOpen();
        if (millis < 0) {
            throw new SQLException("the network timeout must not be negative: " + millis, "22003");
        }
        networkTimeoutMillis = millis;
        transactionState.session().giveUpAfter(millis);
    }

    @Override
    public void setClientInfo(String name, @Nullable String value) throws SQLClientInfoException {
        clientInfo.set(name, value);
    }

    @Override
    public void setClientInfo(Properties properties) throws SQLClientInfoException {
        clientInfo.set(properties);
    }

    @Override
    public @Nullable String getClientInfo(String name) {
        return clientInfo.get().getProperty(name);
    }

    @Override
    public Properties getClientInfo() {
        return clientInfo.get();
    }

    @Override
    public int getHoldability() {
        return ResultSet.CLOSE_CURSORS_AT_COMMIT;
    }

    @Override
    public void setHoldability(int holdability) throws SQLException {
        closedAtCommit(holdability);
    }

    /** Does nothing, as JDBC specifies for a database without catalogs. */
    @Override
    public void setCatalog(@Nullable String catalog) {}

    @Override
    public @Nullable String getCatalog() {
        return null;
    }

    @Override
    public void setSchema(@Nullable String schema) {}

    @Override
    public @Nullable String getSchema() {
        return null;
    }

    @Override
    public Map<String, Class<?>> getTypeMap() {
        return Map.of();
    }

    @Override
    public void setTypeMap(Map<String, Class<?>> types) throws SQLException {
        if (!types.isEmpty()) {
            throw SqlExceptions.unsupported("type maps are not supported: SQLite has no user-defined types");
        }
    }

    @Override
    public @Nullable SQLWarning getWarnings() {
        return null;
    }

    @Override
    public void clearWarnings() {}

    @Override
    public Blob createBlob() throws SQLException {
        throw SqlExceptions.unsupported("createBlob() is not supported; use setBytes() or setBinaryStream()");
    }

    @Override
    public Clob createClob() throws SQLException {
        throw SqlExceptions.unsupported("createClob() is not supported; use setString() or setCharacterStream()");
    }

    @Override
    public NClob createNClob() throws SQLException {
        throw SqlExceptions.unsupported("createNClob() is not supported; use setString() or setCharacterStream()");
    }

    @Override
    public SQLXML createSQLXML() throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no XML type; use setString()");
    }

    @Override
    public Array createArrayOf(String type, Object[] elements) throws SQLException {
        throw SqlExceptions.unsupported("SQLite has no arrays; use JSON and json_each()");
    }

    @Override
    public Struct createStruct(String type, Object[] attributes) throws SQLException {
        throw SqlExceptions.unsupported("SQLite does not support the STRUCT type");
    }

    /** Unwraps this connection or its {@link io.quorlite.jdbc.session.Session}. */
    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(type.isInstance(this) ? this : transactionState.session(), type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this) || type.isInstance(transactionState.session());
    }
}
