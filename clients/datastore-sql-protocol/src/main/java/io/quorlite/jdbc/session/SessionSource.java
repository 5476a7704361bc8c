package io.quorlite.jdbc.session;

/** A factory of sessions for one database. Thread-safe; each {@link #open} returns a new session. */
public interface SessionSource {
    /** Opens a new session, which the caller must close. */
    Session open() throws SessionException;

    /** Returns the database's JDBC URL, without credentials or other secrets. */
    String url();
}
