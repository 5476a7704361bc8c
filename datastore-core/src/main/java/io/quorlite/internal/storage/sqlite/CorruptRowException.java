package io.quorlite.internal.storage.sqlite;

import org.jspecify.annotations.Nullable;

/** Thrown if one row fails its checksum. The rows after it may be intact. */
public final class CorruptRowException extends CorruptDatabaseException {
    private static final long serialVersionUID = 1;

    private final long rowId;
    private final byte @Nullable [] key;

    public CorruptRowException(String message, long rowId, byte @Nullable [] key) {
        super(message);
        this.rowId = rowId;
        this.key = key;
    }

    public long rowId() {
        return rowId;
    }

    /**
     * Returns the row's key, or null if that is corrupt too. The message omits the key, because any client may receive
     * it.
     */
    public byte @Nullable [] key() {
        return key;
    }
}
