package io.quorlite.jdbc.session.internal.remote;

/** Signals that a message sent over a {@link SqlTransport} got no reply. Has no stack trace. */
public final class SqlTransportException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayHaveArrived;
    private final boolean deliberate;

    /**
     * Creates the exception for a message that got no reply.
     *
     * @param mayHaveArrived false only if it is certain that the server has not received the message and never will
     */
    public SqlTransportException(boolean mayHaveArrived, String message) {
        this(mayHaveArrived, false, message);
    }

    private SqlTransportException(boolean mayHaveArrived, boolean deliberate, String message) {
        super(message, null, false, false);
        this.mayHaveArrived = mayHaveArrived;
        this.deliberate = deliberate;
    }

    /** Returns the exception for a message that may have arrived, but whose transport a working member has closed. */
    public static SqlTransportException ofDeliberateClose(String message) {
        return new SqlTransportException(true, true, message);
    }

    /** Returns whether a member has closed the transport on purpose, as in a planned stop, and so has not crashed. */
    boolean isDeliberate() {
        return deliberate;
    }

    public boolean mayHaveArrived() {
        return mayHaveArrived;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
