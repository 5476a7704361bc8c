package io.quorlite.datastore.internal.replication;

import io.quorlite.datastore.internal.Durations;
import io.quorlite.datastore.internal.PeerCounts;
import io.quorlite.internal.metrics.Histogram;
import java.util.List;

/**
 * The metrics of a member's Raft log since it was opened.
 *
 * @param syncs the latency histogram of syncing entries to disk
 * @param entries the current number of entries in the log
 * @param isHeld whether log compaction is postponed because a lagging member still needs the entries
 * @param peers the metrics for each other member
 */
public record ReplicationCounts(Durations syncs, long entries, boolean isHeld, List<PeerCounts> peers) {
    /** Empty metrics, for a log implementation that collects none. */
    public static final ReplicationCounts NONE = new ReplicationCounts(Histogram.of(), 0, false, List.of());
}
