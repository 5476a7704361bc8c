package io.quorlite.internal.storage.sqlite;

/** Thrown instead of starting to copy a database, if the disk lacks space for the copy. */
public final class InsufficientSpaceException extends StorageException {
    private static final long serialVersionUID = 1;

    public InsufficientSpaceException(String message) {
        super(message);
    }
}
