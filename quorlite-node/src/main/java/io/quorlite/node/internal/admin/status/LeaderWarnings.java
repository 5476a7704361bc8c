package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.IndexMemory;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import io.quorlite.node.internal.host.config.Sizes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Builds the status warnings about arbiters and the leader domain. Does no I/O. */
final class LeaderWarnings {
    private record Heap(String member, IndexMemory index) {}

    private LeaderWarnings() {}

    /** @param leaderDomain empty if the cluster has none */
    static List<Warning> of(List<MemberStatus> members, Collection<MemberResponse> responses, String leaderDomain) {
        List<Warning> warnings = new ArrayList<>();
        Heap arbiter = smallestHeap(members, responses, true).orElse(null);
        Heap ordinary = smallestHeap(members, responses, false).orElse(null);
        if (arbiter != null
                && ordinary != null
                && arbiter.index().limitBytes() < ordinary.index().limitBytes()) {
            warnings.add(new Warning(
                    Warning.ARBITER_HEAP,
                    "the heap of the arbiter " + arbiter.member() + " limits the whole cluster's key index to "
                            + Sizes.format(arbiter.index().limitBytes()) + ", of which "
                            + Sizes.format(arbiter.index().usedBytes())
                            + " are in use; the other nodes allow "
                            + Sizes.format(ordinary.index().limitBytes())
                            + ". For more keys, restart " + arbiter.member() + " with a larger NODE_AGENT_HEAP."));
        }
        for (MemberStatus member : members) {
            if (member.isArbiter() && member.leader()) {
                warnings.add(new Warning("W-ARBITER-LEADS", arbiterLeads(member.name(), members)));
            }
        }
        if (!leaderDomain.isEmpty() && members.stream().noneMatch(member -> member.isPreferred() && member.isVoter())) {
            warnings.add(new Warning(
                    "W-LEADER-DOMAIN",
                    Advice.of(
                            "the leader should be in the failure domain '" + leaderDomain
                                    + "', which has no ordinary voter. To drop that preference: ",
                            Step.of("move-leader", "--any-domain"))));
        }
        return warnings;
    }

    private static CharSequence arbiterLeads(String name, List<MemberStatus> members) {
        if (members.stream().allMatch(MemberStatus::isArbiter)) {
            return Advice.of(
                    "the arbiter " + name + " is the leader, because the cluster has no ordinary member. Add one:"
                            + " ",
                    Step.of("add-node"),
                    "; or change the role: ",
                    Step.on(name, "config set", "cluster.role=auto"));
        }
        return "the arbiter " + name + " is the leader until an ordinary voter is healthy and has caught up.";
    }

    /**
     * Returns the smallest heap among the arbiters if {@code arbiters} is set, otherwise among the other members.
     * Ignores members that did not respond.
     */
    private static Optional<Heap> smallestHeap(
            List<MemberStatus> members, Collection<MemberResponse> responses, boolean arbiters) {
        List<Heap> heaps = new ArrayList<>();
        for (MemberResponse response : responses) {
            NodeStatus status = response.status();
            IndexMemory index = status == null ? null : status.resources().indexMemory();
            if (status != null
                    && index != null
                    && members.stream()
                            .anyMatch(member -> member.id().equals(status.id()) && member.isArbiter() == arbiters)) {
                heaps.add(new Heap(status.name(), index));
            }
        }
        return heaps.stream()
                .min(Comparator.comparingLong((Heap heap) -> heap.index().heapBytes())
                        .thenComparing(Heap::member));
    }
}
