package io.quorlite.internal.metrics;

import io.quorlite.datastore.internal.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** A latency histogram that any thread can record into without blocking. */
public final class Histogram implements Durations {
    private final long[] boundsNanos;
    private final LongAdder[] buckets;
    private final LongAdder sumNanos = new LongAdder();

    private Histogram(long[] boundsNanos) {
        this.boundsNanos = boundsNanos;
        this.buckets = new LongAdder[boundsNanos.length + 1];
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = new LongAdder();
        }
    }

    /** Creates a histogram with the given bucket bounds, which must be strictly increasing. */
    public static Histogram of(long... boundsNanos) {
        for (int i = 1; i < boundsNanos.length; i++) {
            if (boundsNanos[i - 1] >= boundsNanos[i]) {
                throw new IllegalArgumentException(
                        "histogram bucket bounds must be strictly increasing: " + boundsNanos[i]);
            }
        }
        return new Histogram(boundsNanos.clone());
    }

    /** Creates a histogram with {@code bounds} bucket bounds, starting at {@code firstNanos} and doubling each time. */
    public static Histogram doubling(long firstNanos, int bounds) {
        long[] all = new long[bounds];
        for (int i = 0; i < bounds; i++) {
            all[i] = firstNanos << i;
        }
        return of(all);
    }

    public void add(long nanos) {
        int bucket = 0;
        while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
            bucket++;
        }
        buckets[bucket].increment();
        sumNanos.add(nanos);
    }

    @Override
    public List<Long> boundsNanos() {
        List<Long> bounds = new ArrayList<>(boundsNanos.length);
        for (long bound : boundsNanos) {
            bounds.add(bound);
        }
        return bounds;
    }

    @Override
    public long count(int bucket) {
        return buckets[bucket].sum();
    }

    @Override
    public long sumNanos() {
        return sumNanos.sum();
    }
}
