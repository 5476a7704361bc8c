package io.quorlite.node.internal.observe.activity;

import io.quorlite.datastore.internal.DatastoreCounts;
import io.quorlite.datastore.internal.Durations;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.WatchStats;
import io.quorlite.server.internal.metrics.CallCounts;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time reading of the key, watch and client call metrics that {@code /metrics} also exports. All except
 * {@code watches} are monotonic counters.
 *
 * @param atNanos the time of the reading, from {@code System.nanoTime}
 * @param watches the number of open watches
 */
record Counters(long atNanos, long writes, long reads, long events, int watches, Calls writeCalls, Calls readCalls) {
    private static final String KEYS = "etcdserverpb.KV";
    private static final String READS = "Range";
    private static final String COMPACTIONS = "Compact";

    /** The number of completed client calls and their total duration. */
    record Calls(long ended, long nanos) {
        static final Calls NONE = new Calls(0, 0);

        Calls with(Durations more) {
            return new Calls(ended + more.total(), nanos + more.sumNanos());
        }

        /** Returns the mean call duration since {@code earlier} in milliseconds, or null if no call completed. */
        @Nullable Double millisSince(Calls earlier) {
            long calls = ended - earlier.ended;
            return calls <= 0 ? null : (Double) ((nanos - earlier.nanos) / 1e6 / calls);
        }
    }

    static Counters read(MemberStore store, CallCounts calls) {
        DatastoreCounts counts = store.counts();
        WatchStats watches = counts.watches();
        Calls writes = Calls.NONE;
        Calls reads = Calls.NONE;
        for (CallCounts.Method method : calls.methods()) {
            if (!method.service().equals(KEYS) || method.name().equals(COMPACTIONS)) {
                continue;
            }
            if (method.name().equals(READS)) {
                reads = reads.with(method.handling());
            } else {
                writes = writes.with(method.handling());
            }
        }
        return new Counters(
                System.nanoTime(),
                counts.puts() + counts.deletes(),
                counts.ranges(),
                watches.eventsSent(),
                (int) Math.min(watches.watchers(), Integer.MAX_VALUE),
                writes,
                reads);
    }

    /**
     * Returns the rates and mean latencies between the reading {@code earlier} and this reading.
     *
     * @param number the number of the sampling interval that the result covers
     */
    Sample since(Counters earlier, int number) {
        double seconds = Math.max(1, atNanos - earlier.atNanos) / (double) TimeUnit.SECONDS.toNanos(1);
        return new Sample(
                number,
                (writes - earlier.writes) / seconds,
                (reads - earlier.reads) / seconds,
                writeCalls.millisSince(earlier.writeCalls),
                readCalls.millisSince(earlier.readCalls),
                watches,
                (events - earlier.events) / seconds);
    }
}
