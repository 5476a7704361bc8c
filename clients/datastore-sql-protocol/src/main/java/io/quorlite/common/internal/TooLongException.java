package io.quorlite.common.internal;

/** Thrown if a write would exceed the maximum size of a {@link ByteWriter}. */
public final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLongException(int bytesMax) {
        super("the message exceeds the limit of " + bytesMax + " bytes");
    }
}
