package io.quorlite.internal.raft.transport;

import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.internal.metrics.Histogram;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The traffic metrics for one peer, across all connections with it. Thread-safe. */
final class PeerTraffic {
    private static final long ROUND_TRIP_NANOS_MIN = TimeUnit.MICROSECONDS.toNanos(100);
    private static final int ROUND_TRIP_BOUNDS = 16;

    /** The longest time between two signs of progress for which a transfer counts as still running. */
    private static final long TRANSFER_GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final long memberId;
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final Histogram roundTrips = Histogram.doubling(ROUND_TRIP_NANOS_MIN, ROUND_TRIP_BOUNDS);

    private volatile long transferNanos = System.nanoTime() - TRANSFER_GAP_NANOS_MAX;

    PeerTraffic(long memberId) {
        this.memberId = memberId;
    }

    void addBytes(long sent, long received) {
        sentBytes.add(sent);
        receivedBytes.add(received);
    }

    /** Records that a bulk transfer with this peer has just made progress, in either direction. */
    void transferred(long nowNanos) {
        transferNanos = nowNanos;
    }

    boolean isTransferring() {
        return System.nanoTime() - transferNanos < TRANSFER_GAP_NANOS_MAX;
    }

    void failed() {
        failures.increment();
    }

    void addRoundTrip(long nanos) {
        roundTrips.add(nanos);
    }

    PeerCounts counts(boolean connected) {
        return new PeerCounts(memberId, connected, sentBytes.sum(), receivedBytes.sum(), failures.sum(), roundTrips);
    }
}
