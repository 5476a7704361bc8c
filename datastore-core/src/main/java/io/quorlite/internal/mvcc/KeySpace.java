package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.RowView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage interface of the multi-version key space. It holds every version above the compacted revision, and each
 * key's newest version at or below it. It is implemented on SQLite, and on a sorted map as a reference model for tests.
 *
 * <p>One thread writes. The writer sees its own changes immediately at {@link #LATEST}; the implementation shows a main
 * revision to other threads only after its batch is committed. Reads take main revisions.
 */
public interface KeySpace {
    /**
     * A pseudo-revision for reads that see everything written so far, even by the transaction in progress. Only the
     * writer thread may use it.
     */
    long LATEST = Long.MAX_VALUE;

    /** Returns the newest main revision whose transaction is complete; 1 for an empty store. */
    long currentRevision();

    /** Returns the compacted revision, or -1 if there was no compaction, as in etcd. */
    long compactRevision();

    /** Counts the keys in {@code range} that exist at {@code revision}. */
    long count(KeyRange range, long revision);

    /**
     * Visits the keys in {@code range} that exist at {@code revision}, in key order, until the visitor returns false.
     * If {@code values} is false, each {@link KeyValue#value()} is empty.
     */
    void scan(KeyRange range, long revision, boolean values, RowVisitor visitor);

    /** Returns the version of {@code key} at {@code revision}, or null if the key did not exist. */
    @Nullable KeyValue get(Bytes key, long revision);

    /**
     * Returns the revisions and version number of the key's newest version, or null if the key does not exist. Does no
     * disk I/O. Writer thread only.
     */
    @Nullable KeyState latest(Bytes key);

    /** Returns the keys in {@code range} that exist now, in key order. Writer thread only. */
    default List<Bytes> latestKeys(KeyRange range) {
        List<Bytes> found = new ArrayList<>(1);
        scan(range, LATEST, false, kv -> found.add(kv.key()));
        return found;
    }

    /**
     * Appends a version or tombstone at {@code revision}, which must be greater than all earlier revisions. Writer
     * only.
     */
    void append(Revision revision, KeyValue kv);

    /** Completes the transaction in progress: {@link #currentRevision()} becomes {@code main}. Writer only. */
    void complete(long main);

    /**
     * Sets the compacted revision, below which reads are rejected from now on. Superseded rows may be deleted now or
     * later. {@code revision} must be above {@link #compactRevision()} and at most {@link #currentRevision()}. Writer
     * only.
     */
    void compact(long revision);

    /** Advances the current revision without changes. The caller must then compact at {@code revision}. Writer only. */
    default void skipTo(long revision) {
        throw new UnsupportedOperationException("this key space cannot skip revisions");
    }

    /** A callback that receives the key-value pairs of a {@link KeySpace#scan}. */
    @FunctionalInterface
    interface RowVisitor {
        /** Visits a row and returns whether to continue. */
        boolean row(KeyValue kv);

        /**
         * Visits a row that is valid only during the call, and returns whether to continue. The default copies the row;
         * visitors that do not retain rows can override this to avoid the copy.
         */
        default boolean view(RowView row) {
            return row(row.toKeyValue());
        }
    }
}
