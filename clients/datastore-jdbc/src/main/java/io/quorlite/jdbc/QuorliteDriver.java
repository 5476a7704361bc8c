package io.quorlite.jdbc;

import io.quorlite.jdbc.internal.ClientInfo;
import io.quorlite.jdbc.internal.DriverOptions;
import io.quorlite.jdbc.internal.metadata.DriverVersion;
import io.quorlite.jdbc.internal.value.SqlExceptions;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.SessionProvider;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC driver for {@code jdbc:quorlite:} URLs; see {@link DatabaseUrl} for their syntax. It needs a
 * {@link SessionProvider} on the class path, from the embedded datastore or the network client, because this module
 * contains none. Thread-safe.
 */
public final class QuorliteDriver implements Driver {
    static {
        try {
            DriverManager.registerDriver(new QuorliteDriver());
        } catch (SQLException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @Override
    public boolean acceptsURL(@Nullable String url) {
        return url != null && url.startsWith(DatabaseUrl.PREFIX);
    }

    @Override
    public @Nullable Connection connect(String url, @Nullable Properties properties) throws SQLException {
        return acceptsURL(url) ? open(url, properties).getConnection() : null;
    }

    /** Returns a data source for the database that a URL names. */
    static QuorliteDataSource open(String url, @Nullable Properties properties) throws SQLException {
        Map<String, String> options = new HashMap<>();
        if (properties != null) {
            properties.stringPropertyNames().forEach(name -> options.put(name, properties.getProperty(name)));
        }
        try {
            DatabaseUrl database = DatabaseUrl.parse(url, options);
            Map<String, String> remaining = new HashMap<>(database.options());
            DriverOptions driverOptions = DriverOptions.extract(remaining);
            SessionSource source =
                    find(new DatabaseUrl(database.embedded(), database.nodes(), database.database(), remaining));
            return new QuorliteDataSource(source, driverOptions);
        } catch (IllegalArgumentException e) {
            throw new SQLException(e.getMessage(), Condition.INVALID_URL.sqlState(), e);
        } catch (SessionException e) {
            throw SqlExceptions.of(e);
        }
    }

    private static SessionSource find(DatabaseUrl url) throws SessionException {
        for (SessionProvider provider :
                ServiceLoader.load(SessionProvider.class, QuorliteDriver.class.getClassLoader())) {
            SessionSource found = provider.find(url);
            if (found != null) {
                return found;
            }
        }
        throw new SessionException(
                Condition.REFUSED,
                "no provider on the class path supports " + url
                        + "; add datastore-client for a network URL, or datastore-core for an embedded URL");
    }

    @Override
    public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties properties) {
        DriverPropertyInfo reads = new DriverPropertyInfo(ClientInfo.READ_LEVEL, "linearizable");
        reads.choices = new String[] {"linearizable", "session", "stale"};
        DriverPropertyInfo mode = new DriverPropertyInfo(ClientInfo.TRANSACTION_MODE, "deferred");
        mode.choices = new String[] {"deferred", "immediate"};
        return new DriverPropertyInfo[] {reads, mode};
    }

    @Override
    public int getMajorVersion() {
        return DriverVersion.MAJOR;
    }

    @Override
    public int getMinorVersion() {
        return DriverVersion.MINOR;
    }

    /** Returns false: the driver supports neither callable statements nor JDBC escape syntax. */
    @Override
    public boolean jdbcCompliant() {
        return false;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException(
                "the driver does not use java.util.logging", Condition.REFUSED.sqlState());
    }
}
