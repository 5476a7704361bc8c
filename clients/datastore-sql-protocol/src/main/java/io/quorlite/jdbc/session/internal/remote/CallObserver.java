package io.quorlite.jdbc.session.internal.remote;

/** A hosted session that needs the ids that the client has passed to {@link SqlTransport#sendCall}. */
public interface CallObserver {
    /** Receives the id of the call that runs next. */
    void callBegins(long callId);
}
