package io.quorlite.mvcc;

/**
 * One version of one key. The revisions are etcd's main revisions, which increase by one with each write transaction.
 * {@code version} counts the puts since the key was last created, and {@code lease} is 0 if the key is not attached to
 * a lease. In a tombstone, {@code version} is 0 and only {@code key} and {@code modRevision} are meaningful.
 */
public record KeyValue(Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease)
        implements RowView {
    public static KeyValue tombstone(Bytes key, long modRevision) {
        return new KeyValue(key, Bytes.EMPTY, 0, modRevision, 0, 0);
    }

    public boolean isTombstone() {
        return version == 0;
    }

    public KeyValue withoutValue() {
        return new KeyValue(key, Bytes.EMPTY, createRevision, modRevision, version, lease);
    }

    @Override
    public byte[] valueArray() {
        return value.unsafeArray();
    }

    @Override
    public int valueLength() {
        return value.length();
    }

    @Override
    public KeyValue toKeyValue() {
        return this;
    }

    /** Returns a short description for messages and logs. */
    @Override
    public String toString() {
        if (isTombstone()) {
            return key + " (deleted at revision " + modRevision + ")";
        }
        return key + "=" + value + " (revision " + modRevision + ", created at " + createRevision + ", version "
                + version + (lease == 0 ? "" : ", lease " + lease) + ")";
    }
}
