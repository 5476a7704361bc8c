package io.quorlite.jdbc;

import io.quorlite.jdbc.internal.DriverOptions;
import io.quorlite.jdbc.internal.SessionConnection;
import io.quorlite.jdbc.internal.TransactionState;
import io.quorlite.jdbc.internal.Wrapped;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A {@code DataSource} for one replicated SQLite database. Each {@code getConnection()} opens a new connection. A
 * connection pool gains little if the datastore is embedded in this process. Thread-safe.
 */
public final class QuorliteDataSource implements DataSource {
    private final SessionSource database;
    private final DriverOptions options;
    private final Initializer initializer;
    private volatile int loginTimeoutSeconds;

    /**
     * Creates a data source whose connections use linearizable reads and deferred transactions, which acquire the write
     * lock at their first write.
     *
     * @param database opens the session behind each connection
     */
    public QuorliteDataSource(SessionSource database) {
        this(database, DriverOptions.DEFAULT);
    }

    /**
     * Creates a data source with the driver's URL options, such as {@code date_class} and {@code transactionMode}.
     *
     * @throws IllegalArgumentException if an option is unknown or invalid, or concerns the network
     */
    public QuorliteDataSource(SessionSource database, Map<String, String> options) {
        this(database, DriverOptions.of(options));
    }

    QuorliteDataSource(SessionSource database, DriverOptions options) {
        this(database, options, connection -> {});
    }

    private QuorliteDataSource(SessionSource database, DriverOptions options, Initializer initializer) {
        this.initializer = initializer;
        this.database = database;
        this.options = options;
    }

    /**
     * Returns a data source for a {@code jdbc:quorlite:} URL and its options. Does not connect.
     *
     * @throws SQLException if the URL is invalid, or names an embedded member that is not running
     */
    public static QuorliteDataSource forUrl(String url) throws SQLException {
        return QuorliteDriver.open(url, null);
    }

    /** Returns a data source for the same database whose connections read at the given consistency level. */
    public QuorliteDataSource reading(ReadLevel level) {
        return with(options.transaction().reads(level));
    }

    /**
     * Returns a data source for the same database whose transactions acquire the write lock when they begin, like
     * {@code BEGIN IMMEDIATE}. Such a transaction waits for other writers before it reads, which avoids most conflicts.
     * It can still fail with SQLState {@code 40001} if the leader changes, or if its client is idle for ten seconds.
     */
    public QuorliteDataSource immediate() {
        return with(options.transaction().immediate(true));
    }

    /** A step that prepares each new connection, as a connection pool's settings do. */
    @FunctionalInterface
    public interface Initializer {
        void initialize(Connection connection) throws SQLException;
    }

    /**
     * Returns a data source for the same database that also runs {@code step} on each new connection. If the step
     * fails, {@code getConnection()} closes the connection and throws the step's exception.
     */
    public QuorliteDataSource initializing(Initializer step) {
        return new QuorliteDataSource(database, options, connection -> {
            initializer.initialize(connection);
            step.initialize(connection);
        });
    }

    /**
     * Returns a listener for the changes of these tables or views, or of the whole database if none is named. Does not
     * connect.
     *
     * @throws IllegalArgumentException if the names exceed 16,384 characters together
     */
    public ChangeListener listen(String... tables) {
        return new ChangeListener(database, List.of(tables));
    }

    private QuorliteDataSource with(Transaction changed) {
        return new QuorliteDataSource(database, options.with(changed), initializer);
    }

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = connect();
        try {
            initializer.initialize(connection);
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private Connection connect() throws SQLException {
        try {
            Session session = database.open();
            options.initialize(session);
            return new SessionConnection(
                    new TransactionState(session, options.transaction(), options.dates()), database.url());
        } catch (SessionException e) {
            throw SqlExceptions.of(e);
        }
    }

    /** Opens a connection. Per-connection credentials are not supported, so {@code user} must be null or empty. */
    @Override
    public Connection getConnection(@Nullable String user, @Nullable String password) throws SQLException {
        if (user != null && !user.isEmpty()) {
            throw SqlExceptions.unsupported(
                    "per-connection credentials are not supported; call getConnection() without arguments");
        }
        return getConnection();
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) {}

    /**
     * Returns the login timeout in seconds. The driver does not enforce the timeout. It stores the value only because
     * connection pools read it back to decide how long to wait when they shut down.
     */
    @Override
    public int getLoginTimeout() {
        return loginTimeoutSeconds;
    }

    @Override
    public void setLoginTimeout(int seconds) {
        loginTimeoutSeconds = seconds;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException(
                "the driver does not use java.util.logging", Condition.REFUSED.sqlState());
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return Wrapped.unwrap(type.isInstance(this) ? this : database, type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this) || type.isInstance(database);
    }
}
