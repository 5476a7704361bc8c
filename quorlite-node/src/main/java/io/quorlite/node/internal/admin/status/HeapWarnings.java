package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.IndexMemory;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.server.internal.flow.ReachedLimits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Builds the status warnings about members whose in-memory key index is close to its share of the Java heap, or whose
 * clients have met a limit. Does no I/O.
 */
final class HeapWarnings {

    private HeapWarnings() {}

    /** Returns {@code warnings}, plus the warnings about {@code members}. */
    static List<Warning> withWarnings(List<Warning> warnings, Collection<NodeStatus> members) {
        List<Warning> all = new ArrayList<>(warnings);
        for (NodeStatus member :
                members.stream().sorted(Comparator.comparing(NodeStatus::name)).toList()) {
            IndexMemory index = member.resources().indexMemory();
            if (index != null && index.isNearLimit()) {
                all.add(new Warning(
                        "W-HEAP",
                        "the key index of " + member.name() + " uses " + Sizes.format(index.usedBytes())
                                + " of its heap limit of " + Sizes.format(index.limitBytes())
                                + ". At the limit only deletions and compactions are accepted. Delete keys and compact, or"
                                + " restart the nodes one by one with NODE_AGENT_HEAP="
                                + HeapLimits.heapFor(index.usedBytes()) + " or more"));
            }
            List<String> reached = Objects.requireNonNullElse(member.resources().limitsReached(), List.of());
            for (ReachedLimits.Limit limit : ReachedLimits.Limit.values()) {
                if (reached.contains(limit.label())) {
                    all.add(new Warning("W-LIMIT", member.name() + " reached the limit of " + limit.advice()));
                }
            }
        }
        return all;
    }
}
