package io.quorlite.faults.history;

/** Thrown for a history that a recorder cannot have written, and that therefore cannot be checked. */
public final class MalformedHistoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedHistoryException(String message) {
        super(message);
    }

    MalformedHistoryException(String message, Throwable cause) {
        super(message, cause);
    }
}
