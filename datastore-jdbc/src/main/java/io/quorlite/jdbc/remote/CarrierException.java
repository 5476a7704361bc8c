package io.quorlite.jdbc.remote;

/** Signals that a message got no reply. Has no stack trace. */
public final class CarrierException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean mayHaveArrived;

    /**
     * Creates the exception.
     *
     * @param mayHaveArrived false only if it is certain that the host has not received the message and never will
     */
    public CarrierException(boolean mayHaveArrived, String message) {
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
