package io.quorlite.sqlite;

/** Thrown before a copy is started if the disk lacks space for it. */
public final class InsufficientSpaceException extends StorageException {
    private static final long serialVersionUID = 1;

    public InsufficientSpaceException(String message) {
        super(message);
    }
}
