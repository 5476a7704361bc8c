package io.quorlite.remote.internal;

import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.jdbc.session.internal.DatabaseUrl;
import io.quorlite.jdbc.session.internal.SessionProvider;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC driver's session provider for network URLs of the form {@code jdbc:quorlite://HOST:PORT,HOST:PORT/DATABASE}.
 */
public final class RemoteProvider implements SessionProvider {
    @Override
    public @Nullable SessionSource find(DatabaseUrl url) throws SessionException {
        return url.embedded() ? null : RemoteDatabase.of(url);
    }
}
