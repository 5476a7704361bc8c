package io.quorlite.jdbc.session.internal.remote;

/** Thrown if a message of the remote SQL protocol cannot be decoded. */
final class MalformedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedMessageException(String message) {
        super(message);
    }
}
