package io.quorlite.faults.mutants;

import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;

/**
 * A {@link RangeSink} that adds an offset to the revision or the count of a range response, as an injected bug. Public
 * because Byte Buddy advice that is inlined into server classes uses it.
 */
public final class FalsifyingSink<T> implements RangeSink<T> {
    private final RangeSink<T> sink;
    private final long moreRevision;
    private final long moreCount;

    public FalsifyingSink(RangeSink<T> sink, long moreRevision, long moreCount) {
        this.sink = sink;
        this.moreRevision = moreRevision;
        this.moreCount = moreCount;
    }

    @Override
    public void row(RowView row) {
        sink.row(row);
    }

    @Override
    public T end(long revision, long count, boolean more) {
        return sink.end(revision + moreRevision, count + moreCount, more);
    }
}
