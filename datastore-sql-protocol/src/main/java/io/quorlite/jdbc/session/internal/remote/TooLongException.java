package io.quorlite.jdbc.session.internal.remote;

/** Thrown if a message of the remote SQL protocol would exceed its maximum size while it is encoded. */
final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLongException(int bytesMax) {
        super("the message exceeds the limit of " + bytesMax + " bytes");
    }
}
