package io.quorlite.internal.kvstore.index;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.RowView;

/**
 * A reusable {@link RowView} of a key-value pair that a lookup has copied from the {@link RowCache}. Reuse avoids an
 * allocation per row. Not thread-safe.
 */
public final class CachedRow implements RowView {
    public final RowCache.Scratch scratch = new RowCache.Scratch();
    private Bytes key = Bytes.EMPTY;
    private long packed;

    /**
     * Completes this view after a cache lookup has filled {@link #scratch}, which holds neither the key nor the
     * revision, and returns this view.
     *
     * @param packed the row's main and sub revision, packed into one number
     */
    public CachedRow of(Bytes key, long packed) {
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
