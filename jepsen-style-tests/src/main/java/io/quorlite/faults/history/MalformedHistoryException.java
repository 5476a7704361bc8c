package io.quorlite.faults.history;

/**
 * Thrown if a history is corrupt or inconsistent, for example if a call completes that was never invoked. Such a
 * history cannot be checked.
 */
public final class MalformedHistoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedHistoryException(String message) {
        super(message);
    }

    MalformedHistoryException(String message, Throwable cause) {
        super(message, cause);
    }
}
