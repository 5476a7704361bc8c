package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Evaluates an {@link Op.Range} by etcd's rules for revisions, filters, order, limit and count
 * ({@code etcdserver/apply.go} in 3.5). Stateless, and thread-safe if the {@link KeySpace} is.
 */
public final class RangeEvaluator {
    private static final int DEFERRED_VALUES_MAX = 1_000;

    private RangeEvaluator() {}

    /**
     * Evaluates a range read while treating {@code current} as the store's newest revision. {@code current} must be a
     * fully applied main revision.
     *
     * @throws MvccException {@link MvccException.Kind#FUTURE_REVISION} if {@code op} requests a revision above
     *     {@code current}, {@link MvccException.Kind#COMPACTED} if it requests one below the compacted revision
     */
    public static RangeResult range(KeySpace keys, Op.Range op, long current) {
        return range(keys, op, current, current, ResultMemory.unlimited());
    }

    /**
     * Evaluates a range read while treating {@code current} as the store's newest revision, and passes the resulting
     * key-value pairs to {@code sink}.
     *
     * @param budget limits the memory of the rows that are buffered for sorting or filtering; {@code sink} must limit
     *     its own memory
     */
    public static <T> T range(KeySpace keys, Op.Range op, long current, RangeSink<T> sink, ResultMemory.Budget budget) {
        return range(keys, op, current, current, sink, budget);
    }

    /**
     * Evaluates a range read inside a transaction, and charges the result's memory to {@code budget}.
     *
     * @param current the store's revision, as reported in the result
     * @param newest the revision to read at unless {@code op} requests an older one; {@link KeySpace#LATEST} in a
     *     writing transaction, which sees its own changes
     */
    static RangeResult range(KeySpace keys, Op.Range op, long current, long newest, ResultMemory.Budget budget) {
        RangeSink<RangeResult> rows = RangeResult.sink();
        return range(keys, op, current, newest, isStreamable(op) ? new Charged<>(rows, budget) : rows, budget);
    }

    private record Charged<T>(RangeSink<T> sink, ResultMemory.Budget budget) implements RangeSink<T> {
        @Override
        public void row(RowView row) {
            budget.take(row);
            sink.row(row);
        }

        @Override
        public T end(long revision, long count, boolean more) {
            return sink.end(revision, count, more);
        }
    }

    private static <T> T range(
            KeySpace keys, Op.Range op, long current, long newest, RangeSink<T> sink, ResultMemory.Budget budget) {
        if (op.revision() > current) {
            throw futureRevision(op.revision(), current);
        }
        boolean old = op.revision() > 0 && op.revision() < current;
        if ((old ? op.revision() : current) < keys.compactRevision()) {
            throw compacted(old ? op.revision() : current, keys.compactRevision());
        }
        long at = old ? op.revision() : newest;
        if (op.countOnly()) {
            return sink.end(current, keys.count(op.keys(), at), false);
        }
        return isStreamable(op)
                ? stream(keys, op, current, at, sink)
                : sortAndFilter(keys, op, current, at, sink, budget);
    }

    /** Returns whether rows can be streamed in scan order, without buffering. */
    private static boolean isStreamable(Op.Range op) {
        return op.isNaturalOrder();
    }

    private static <T> T stream(KeySpace keys, Op.Range op, long current, long at, RangeSink<T> sink) {
        Stream<T> stream = new Stream<>(sink, op.limit() > 0 ? op.limit() : Long.MAX_VALUE);
        keys.scan(op.keys(), at, !op.keysOnly(), stream);
        long count = stream.stopped ? keys.count(op.keys(), at) : stream.rows;
        return sink.end(current, count, count > stream.rows);
    }

    /** Passes rows to the sink until the limit is reached or the sink is full. */
    private static final class Stream<T> implements KeySpace.RowVisitor {
        private final RangeSink<T> sink;
        private final long max;
        private long rows;
        private boolean stopped;

        Stream(RangeSink<T> sink, long max) {
            this.sink = sink;
            this.max = max;
        }

        @Override
        public boolean row(KeyValue kv) {
            return view(kv);
        }

        @Override
        public boolean view(RowView row) {
            sink.row(row);
            stopped = ++rows >= max || sink.isFull();
            return !stopped;
        }
    }

    static MvccException futureRevision(long requested, long current) {
        return new MvccException(
                MvccException.Kind.FUTURE_REVISION,
                "revision " + requested + " is a future revision; the current revision is " + current);
    }

    static MvccException compacted(long requested, long compacted) {
        return new MvccException(
                MvccException.Kind.COMPACTED,
                "revision " + requested + " is below the compacted revision " + compacted);
    }

    private static <T> T sortAndFilter(
            KeySpace keys, Op.Range op, long current, long at, RangeSink<T> sink, ResultMemory.Budget budget) {
        // The limit can stop the scan only if it applies to the rows in scan order, without filters. Scanning one extra
        // row shows whether there are more.
        long scanMax = op.limit() > 0 && limitStopsScan(op) ? op.limit() : Long.MAX_VALUE;
        // With a small limit, most rows are dropped, so only the values of the remaining rows are read.
        boolean few = op.limit() > 0
                && op.limit() <= DEFERRED_VALUES_MAX
                && !op.keys().single();
        boolean values = (!op.keysOnly() && !few) || op.sortTarget() == Op.SortTarget.VALUE;
        List<KeyValue> rows = new ArrayList<>();
        long[] scanned = {0};
        keys.scan(op.keys(), at, values, kv -> {
            if (isWithinBounds(kv, op)) {
                budget.take(kv);
                rows.add(kv);
                if (op.limit() > 0 && rows.size() / 2 > op.limit()) {
                    keepFirst(rows, op, op.limit() + 1, budget);
                }
            }
            return ++scanned[0] <= scanMax;
        });
        long count = scanned[0] > scanMax ? keys.count(op.keys(), at) : scanned[0];
        boolean more = op.limit() > 0 && rows.size() > op.limit();
        keepFirst(rows, op, more ? op.limit() : rows.size(), budget);
        for (KeyValue kv : rows) {
            if (values || op.keysOnly()) {
                sink.row(op.keysOnly() ? kv.withoutValue() : kv);
            } else {
                KeyValue complete = Objects.requireNonNull(keys.get(kv.key(), at), "a scanned key has disappeared");
                budget.release(kv);
                budget.take(complete);
                sink.row(complete);
            }
        }
        return sink.end(current, count, more);
    }

    /**
     * Returns whether the scan can stop at the limit. With order NONE, etcd stops at the limit for any sort target and
     * then sorts those rows, so it returns the first keys rather than the smallest values. Clients can observe this, so
     * it is reproduced here.
     */
    private static boolean limitStopsScan(Op.Range op) {
        boolean keyOrder = op.sortOrder() == Op.SortOrder.NONE
                || (op.sortTarget() == Op.SortTarget.KEY && op.sortOrder() == Op.SortOrder.ASCEND);
        return keyOrder && !hasBounds(op);
    }

    private static boolean hasBounds(Op.Range op) {
        return op.minModRevision() != 0
                || op.maxModRevision() != 0
                || op.minCreateRevision() != 0
                || op.maxCreateRevision() != 0;
    }

    private static boolean isWithinBounds(KeyValue kv, Op.Range op) {
        return !isOutside(kv.modRevision(), op.minModRevision(), op.maxModRevision())
                && !isOutside(kv.createRevision(), op.minCreateRevision(), op.maxCreateRevision());
    }

    /** Sorts the rows and drops all but the first {@code count}. */
    private static void keepFirst(List<KeyValue> rows, Op.Range op, long count, ResultMemory.Budget budget) {
        sort(rows, op);
        List<KeyValue> dropped = rows.subList((int) count, rows.size());
        dropped.forEach(budget::release);
        dropped.clear();
    }

    private static boolean isOutside(long revision, long min, long max) {
        return (min != 0 && revision < min) || (max != 0 && revision > max);
    }

    private static void sort(List<KeyValue> rows, Op.Range op) {
        boolean descend = op.sortOrder() == Op.SortOrder.DESCEND;
        if (op.sortTarget() == Op.SortTarget.KEY && !descend) {
            return; // rows come in key order
        }
        // The sort is stable: ties stay in key order, even when descending.
        Comparator<KeyValue> order = orderBy(op.sortTarget());
        rows.sort(descend ? order.reversed() : order);
    }

    private static Comparator<KeyValue> orderBy(Op.SortTarget target) {
        return switch (target) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
    }
}
