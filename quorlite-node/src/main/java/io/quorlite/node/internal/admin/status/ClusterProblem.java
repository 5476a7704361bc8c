package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.health.ActiveAlarm;
import io.quorlite.node.internal.admin.api.ClusterStatus.Quorum;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the most urgent problem of a cluster, for the headline of its status. Stateless. */
final class ClusterProblem {
    private static final String UNTIL_CLEARED = " until it is cleared. Fix the cause, then run: etcdctl alarm disarm";

    private ClusterProblem() {}

    /** Returns the problem with its remedy, or null if the cluster is healthy. */
    static @Nullable CharSequence of(
            List<MemberStatus> members,
            RestartAdvice restart,
            Quorum quorum,
            Set<ActiveAlarm> alarms,
            @Nullable String partialFailure,
            boolean anyMemberLeads,
            @Nullable CharSequence fullDisks,
            NodeStatus local,
            @Nullable CharSequence notYetValid) {
        List<String> down = members.stream()
                .filter(member -> member.state() == MemberState.DOWN)
                .map(MemberStatus::name)
                .toList();
        boolean onlyHere = anyMemberLeads
                && PartialFailures.stall(local)
                        != null; // a stall on this node may hide an existing leader from this node
        if (!quorum.holds() || (local.leaderId() == null && !onlyHere)) {
            return restart.noLeader(members, quorum, partialFailure);
        }
        if (partialFailure != null) {
            return partialFailure;
        }
        if (notYetValid != null) {
            return notYetValid;
        }
        if (fullDisks != null) {
            return fullDisks;
        }
        if (alarms.contains(ActiveAlarm.RAISED_CORRUPT)) {
            return "the CORRUPT alarm is raised: all writes are rejected" + UNTIL_CLEARED;
        }
        if (alarms.contains(ActiveAlarm.RAISED_NOSPACE)) {
            return "the NOSPACE alarm is raised: only writes that free space are accepted" + UNTIL_CLEARED;
        }
        if (alarms.contains(ActiveAlarm.QUOTA)) {
            return Advice.of(
                    "the storage quota is exhausted: only writes that free space are accepted. Delete"
                            + " unneeded keys, then compact: ",
                    Step.of("compact"),
                    "; or raise storage.quotaBytes");
        }
        if (alarms.contains(ActiveAlarm.HEAP)) {
            return Advice.of(
                    "the key index has reached its share of the heap, so only deletions and compactions are accepted. Delete keys and"
                            + " run ",
                    Step.of("compact"),
                    "; if the alarm stays, write one key and compact again, which frees the"
                            + " keys deleted last. Or raise NODE_AGENT_HEAP");
        }
        if (!down.isEmpty()) {
            return restart.nodesDown(down, quorum);
        }
        return members.stream()
                .filter(member -> member.state() == MemberState.DEGRADED)
                .map(member -> member.name() + ": " + member.message())
                .findFirst()
                .orElse(null);
    }
}
