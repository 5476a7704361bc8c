package io.quorlite.mvcc;

/**
 * A view of one row, possibly backed by a buffer that the next row overwrites. It is valid only until the visitor that
 * received it returns. Not thread-safe.
 */
public interface RowView {
    Bytes key();

    long createRevision();

    long modRevision();

    long version();

    long lease();

    /** Returns an array whose first {@link #valueLength} bytes are the value. The caller must not modify it. */
    byte[] valueArray();

    int valueLength();

    /** Returns the row as an object that remains valid after the visitor returns. */
    KeyValue toKeyValue();
}
