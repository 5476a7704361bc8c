package io.quorlite.jdbc.session.internal.remote;

/** Signals that a message sent over a {@link SqlTransport} got no reply. Has no stack trace. */
public final class SqlTransportException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayHaveArrived;

    /**
     * Creates the exception for a message that got no reply.
     *
     * @param mayHaveArrived false only if it is certain that the server has not received the message and never will
     */
    public SqlTransportException(boolean mayHaveArrived, String message) {
        super(message, null, false, false);
        this.mayHaveArrived = mayHaveArrived;
    }

    public boolean mayHaveArrived() {
        return mayHaveArrived;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
