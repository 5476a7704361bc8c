package io.quorlite.jdbc.session.internal;

import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;

/** A session source whose {@link #open} may create its database. */
public interface CreatingSource extends SessionSource {
    /** Opens a session like {@link #open}, but fails if the database does not exist. */
    Session openExisting() throws SessionException;
}
