package io.quorlite.history;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Revision;
import io.quorlite.mvcc.RowView;

/** A reusable view of the row that was last found in the row cache, {@link RowCache}. Not thread-safe. */
final class CachedRow implements RowView {
    final RowCache.Scratch scratch = new RowCache.Scratch();
    private Bytes key = Bytes.EMPTY;
    private long packed;

    /** Sets the key and packed revision of the row in {@link #scratch}, and returns this view. */
    CachedRow of(Bytes key, long packed) {
        this.key = key;
        this.packed = packed;
        return this;
    }

    @Override
    public Bytes key() {
        return key;
    }

    @Override
    public long createRevision() {
        return scratch.createRevision;
    }

    @Override
    public long modRevision() {
        return Revision.mainOf(packed);
    }

    @Override
    public long version() {
        return scratch.version;
    }

    @Override
    public long lease() {
        return scratch.lease;
    }

    @Override
    public byte[] valueArray() {
        return scratch.value;
    }

    @Override
    public int valueLength() {
        return scratch.length;
    }

    @Override
    public KeyValue toKeyValue() {
        return scratch.toKeyValue(key, packed);
    }
}
