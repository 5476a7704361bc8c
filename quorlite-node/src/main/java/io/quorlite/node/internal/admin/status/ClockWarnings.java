package io.quorlite.node.internal.admin.status;

import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Builds the status warnings about members whose clocks differ from the queried node's. Does no I/O. */
final class ClockWarnings {
    /** Far longer than the collection of the members' statuses takes. */
    private static final Duration SKEW_MAX = Duration.ofMinutes(1);

    private ClockWarnings() {}

    static List<ClusterStatus.Warning> of(NodeStatus local, Collection<ClusterSummary.MemberResponse> responses) {
        List<ClusterStatus.Warning> warnings = new ArrayList<>();
        Long own = local.resources().clockMillis();
        for (ClusterSummary.MemberResponse response : responses) {
            NodeStatus peer = response.status();
            Long other = peer == null ? null : peer.resources().clockMillis();
            if (peer != null && own != null && other != null && Math.abs(other - own) > SKEW_MAX.toMillis()) {
                warnings.add(new ClusterStatus.Warning(
                        "W-CLOCK",
                        "the clock of " + peer.name() + " reads " + Instant.ofEpochSecond(other / 1_000)
                                + ", but that of " + local.name() + " reads " + Instant.ofEpochSecond(own / 1_000)
                                + ". Correct the wrong clock, because certificates and backups depend on it"));
            }
        }
        return warnings;
    }
}
