package io.quorlite.faults.run;

import io.grpc.StatusRuntimeException;
import io.quorlite.etcd.proto.rpc.StatusResponse;
import io.quorlite.faults.client.NodeClient;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.HistoryRecorder;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Records each distinct pair of leader and term that the members report. Not thread-safe. */
public final class LeaderLog {
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    private final Worker.Cluster cluster;
    private final HistoryRecorder history;
    private final Set<String> seen = new HashSet<>();

    public LeaderLog(Worker.Cluster cluster, HistoryRecorder history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** Polls every node once. */
    public void poll() {
        for (int node = 0; node < cluster.size(); node++) {
            poll(cluster.client(node));
        }
    }

    private void poll(NodeClient node) {
        try {
            StatusResponse status = node.status(DEADLINE);
            if (status.getLeader() == status.getHeader().getMemberId()
                    && seen.add(node.node() + " " + status.getRaftTerm())) {
                history.leader(node.node(), status.getRaftTerm());
            }
        } catch (StatusRuntimeException e) {
            // an unreachable node reports no leader
        }
    }
}
