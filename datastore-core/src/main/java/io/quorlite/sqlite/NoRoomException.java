package io.quorlite.sqlite;

/** Thrown before a copy is started if the disk lacks space for it. */
public final class NoRoomException extends StorageException {
    private static final long serialVersionUID = 1;

    public NoRoomException(String message) {
        super(message);
    }
}
