package io.quorlite.internal.command;

/** Thrown if bytes cannot be decoded as a batch of proposals in a known format. */
public final class MalformedCommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedCommandException(String message) {
        super(message);
    }
}
