package io.quorlite.internal.storage.sqlite;

/** Thrown if one row fails its checksum. The rows after it may be intact. */
public final class CorruptRowException extends CorruptDatabaseException {
    private static final long serialVersionUID = 1;

    private final long rowId;

    public CorruptRowException(String message, long rowId) {
        super(message);
        this.rowId = rowId;
    }

    public long rowId() {
        return rowId;
    }
}
