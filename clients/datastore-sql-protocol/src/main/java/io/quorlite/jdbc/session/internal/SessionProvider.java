package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import org.jspecify.annotations.Nullable;

/**
 * A provider of databases for one kind of JDBC URL. The driver discovers providers with
 * {@link java.util.ServiceLoader}.
 */
public interface SessionProvider {
    /**
     * Returns the database that a URL names, or null if this provider does not handle that kind of URL.
     *
     * @throws SessionException if this provider handles the URL, but it is invalid or its database cannot be reached
     */
    @Nullable SessionSource find(DatabaseUrl url) throws SessionException;
}
