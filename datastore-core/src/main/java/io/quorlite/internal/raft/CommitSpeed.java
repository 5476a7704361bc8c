package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.Durations;
import io.quorlite.datastore.internal.PeerCounts;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this member's disk and its network links to peers have low latency. It uses only the fastest fsyncs
 * and round trips, because a busy CPU inflates the slower samples, and inflates the latency of whole commits even more.
 * Takes no lock that a disk write holds. Thread-safe.
 */
final class CommitSpeed {
    /** The longest fsync or round trip that counts as quick. */
    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The number of new fsyncs after which the disk is judged again. */
    static final int SYNCS_MIN = 16;

    /** A disk is quick if at least one in this many fsyncs was quick. */
    private static final int SYNCS_PER_QUICK_SYNC = 4;

    private final Durations syncs;
    private long judgedSyncs;
    private long judgedQuickSyncs;
    private boolean quickDisk;

    CommitSpeed(Durations syncs) {
        this.syncs = syncs;
    }

    /** Returns whether the recent fsyncs were quick, and each connected peer has ever had a quick round trip. */
    synchronized boolean isQuick(List<PeerCounts> peers) {
        long quick = quickCount(syncs);
        long all = syncs.total();
        if (all - judgedSyncs >= SYNCS_MIN) {
            quickDisk = (quick - judgedQuickSyncs) * SYNCS_PER_QUICK_SYNC >= all - judgedSyncs;
            judgedSyncs = all;
            judgedQuickSyncs = quick;
        }
        return quickDisk && peers.stream().allMatch(peer -> !peer.connected() || quickCount(peer.roundTrips()) > 0);
    }

    private static long quickCount(Durations durations) {
        List<Long> bounds = durations.boundsNanos();
        long count = 0;
        for (int bucket = 0; bucket < bounds.size() && bounds.get(bucket) <= QUICK_NANOS; bucket++) {
            count += durations.count(bucket);
        }
        return count;
    }
}
