package io.quorlite.node.internal.cluster.join;

import io.quorlite.replication.MemberProgress;

/** Tells whether a joining node is still receiving the cluster's data, as the leader sees it. Not thread-safe. */
final class JoinProgress {
    /** The time without progress after which a join counts as stalled. */
    static final long STALLED_MILLIS = 120_000;

    /**
     * The minimum number of sent bytes that counts as progress. The leader's heartbeats alone stay below this amount
     * within {@link #STALLED_MILLIS}.
     */
    static final long BYTES_MIN = 512 << 10;

    private long sentBytes = -1;
    private long leastLag = Long.MAX_VALUE;
    private long stalledAtMillis;

    /**
     * Records the node's state. The node makes progress if it receives more of a snapshot, or if its lag reaches a new
     * minimum. A node that cannot keep up with the cluster's writes therefore counts as stalled.
     *
     * @param totalSentBytes all bytes that the leader has sent to the node
     */
    void observe(MemberProgress node, long leaderIndex, long totalSentBytes, long nowMillis) {
        long lag = leaderIndex - node.matchIndex();
        boolean first = sentBytes < 0;
        if (first || lag < leastLag || (node.copying() && totalSentBytes - sentBytes >= BYTES_MIN)) {
            stalledAtMillis = first ? 0 : nowMillis + STALLED_MILLIS;
            sentBytes = totalSentBytes;
            leastLag = Math.min(leastLag, lag);
        }
    }

    boolean isAdvancing(long nowMillis) {
        return nowMillis < stalledAtMillis;
    }
}
