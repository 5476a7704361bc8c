package io.quorlite.server.internal.sql;

import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.SessionException;
import org.jspecify.annotations.Nullable;

/** The receiver of one client's completed SQL calls. A database's name is in UTF-8. Thread-safe; no method blocks. */
public interface SqlObserver {
    SqlObserver NONE = new SqlObserver() {};

    /**
     * Reports an execution or a commit.
     *
     * @param results null for a commit, or after a failure
     * @param failure null if the call succeeded
     */
    default void executed(
            byte[] database,
            Request request,
            @Nullable Results results,
            @Nullable SessionException failure,
            long nanos) {}

    /** Reports a further page of a result. */
    default void fetched(byte[] database, Page page) {}

    /** Reports that the client has created a database. If two clients do so at once, both may be reported. */
    default void created(String database) {}

    /** Reports that the client has no access to a database. */
    default void denied(String database) {}
}
