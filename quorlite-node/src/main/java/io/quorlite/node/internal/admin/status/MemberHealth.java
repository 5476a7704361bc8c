package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.internal.health.ActiveAlarm;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.status.ClusterSummary.KnownMember;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One member's state, and the sentence that explains it. */
record MemberHealth(MemberState state, String message) {
    /** A member counts as reachable if the leader has heard from it within this time. */
    private static final long UNREACHABLE_MILLIS = 2_000;

    /** A member rejects writes while more committed entries than this wait to be applied. */
    private static final long APPLY_LAG_MAX = 5_000;

    private static final MemberHealth BEING_REBUILT = new MemberHealth(
            MemberState.DEGRADED,
            "its data is corrupt and is being replaced by a snapshot from another node; it votes but"
                    + " serves no requests");

    static MemberHealth of(
            KnownMember known,
            MemberResponse response,
            NodeStatus.@Nullable Progress progress,
            @Nullable NodeStatus leader,
            int peers,
            PartialFailures partial) {
        NodeStatus status = response.status();
        if (status != null) {
            String disk = DiskSpaceWarnings.message(status);
            if (disk != null) {
                return new MemberHealth(MemberState.DEGRADED, disk);
            }
            Set<ActiveAlarm> alarms = ActiveAlarm.in(status.alarms());
            if (alarms.contains(ActiveAlarm.REBUILDING)) {
                return BEING_REBUILT;
            }
            if (alarms.contains(ActiveAlarm.CORRUPT)) {
                List<String> rows = status.corruptionOrUnknown().rows();
                return new MemberHealth(
                        MemberState.DEGRADED,
                        "reads of its corrupt data fail" + (rows.isEmpty() ? "" : " (" + String.join(", ", rows) + ")")
                                + ". " + status.corruptionOrUnknown().advice());
            }
            if (!status.alarms().isEmpty()) {
                return new MemberHealth(MemberState.DEGRADED, "alarm: " + String.join(", ", status.alarms()));
            }
            String stall = PartialFailures.stall(status);
            String link = partial.link(status);
            if (stall != null) {
                return new MemberHealth(MemberState.DEGRADED, stall);
            }
            if (status.leaderId() == null) {
                return new MemberHealth(
                        MemberState.DEGRADED, "running, but has no leader" + (link == null ? "" : ", and " + link));
            }
            if (isFarBehind(status)) {
                return new MemberHealth(
                        MemberState.DEGRADED,
                        "serves no requests until it has applied "
                                + (status.position().commitIndex()
                                        - status.position().appliedIndex()) + " committed entries");
            }
            List<String> needingSnapshot = status.databasesOrNone().stream()
                    .filter(DatabaseStatus::needsCopy)
                    .map(DatabaseStatus::name)
                    .toList();
            if (!needingSnapshot.isEmpty()) {
                return new MemberHealth(
                        MemberState.DEGRADED,
                        (peers > 0
                                        ? "serves all data except these SQL databases, which are being replaced by a snapshot from"
                                                + " another node: "
                                        : "serves all data except these corrupt SQL databases: ")
                                + String.join(", ", needingSnapshot)
                                + (peers > 0
                                        ? ". If that persists, no replica may have a majority; see the node's log"
                                        : ". " + status.corruptionOrUnknown().advice()));
            }
            List<String> suspended = status.databasesOrNone().stream()
                    .filter(DatabaseStatus::lacksRoom)
                    .map(DatabaseStatus::name)
                    .toList();
            if (!suspended.isEmpty()) {
                return new MemberHealth(
                        MemberState.DEGRADED,
                        "serves all data except these SQL databases, which are suspended because its disk is full"
                                + " (they resume automatically after space is freed) or an error occurred, or which a hung statement impairs (see its log): "
                                + String.join(", ", suspended));
            }
            if (progress != null && progress.copying()) {
                return new MemberHealth(
                        status.ready() ? MemberState.HEALTHY : MemberState.DEGRADED, "receiving a snapshot");
            }
            if (link != null) {
                return new MemberHealth(MemberState.DEGRADED, link);
            }
            if (!response.failure().isEmpty()) {
                return withoutAdminApi(response);
            }
            return status.ready()
                    ? new MemberHealth(MemberState.HEALTHY, known(peers))
                    : new MemberHealth(
                            MemberState.DEGRADED,
                            "serves no requests: a linearizable read did not finish within a second");
        }
        boolean heard =
                progress != null && progress.silentMillis() != null && progress.silentMillis() < UNREACHABLE_MILLIS;
        if (known.damaged() && (heard || leader == null)) {
            return BEING_REBUILT; // a member that is rebuilt at startup does not serve its admin API yet
        }
        if (heard) {
            return response.failure().isEmpty()
                    ? new MemberHealth(MemberState.HEALTHY, known(peers))
                    : withoutAdminApi(response);
        }
        if (!response.failure().isEmpty()) {
            return new MemberHealth(MemberState.DOWN, "not reachable: " + response.failure());
        }
        return leader != null && progress != null
                ? new MemberHealth(MemberState.DOWN, "not responding to the leader")
                : new MemberHealth(MemberState.UNKNOWN, "its state is unknown because it has no admin API to query");
    }

    private static MemberHealth withoutAdminApi(MemberResponse response) {
        return new MemberHealth(
                MemberState.DEGRADED, "replicating, but its admin API is not reachable: " + response.failure());
    }

    private static boolean isFarBehind(NodeStatus status) {
        return !status.ready()
                && status.position().commitIndex() - status.position().appliedIndex() > APPLY_LAG_MAX;
    }

    private static String known(int peers) {
        return peers == 0
                ? "Healthy, single-node cluster"
                : "Healthy with " + peers + (peers == 1 ? " known peer" : " known peers");
    }
}
