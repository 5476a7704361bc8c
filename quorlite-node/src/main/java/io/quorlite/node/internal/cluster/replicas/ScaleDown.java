package io.quorlite.node.internal.cluster.replicas;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Decides when a member beyond the declared number of replicas is removed: after it has been unreachable for a while.
 *
 * <p>Members learn of a new number at different times. A member that appears beyond the number that this member knows
 * may therefore belong to a larger, newer number, and gets a grace period that outlasts the kubelet's delay in updating
 * a ConfigMap. Does no I/O. Not thread-safe.
 */
final class ScaleDown {
    static final Duration GRACE = Duration.ofSeconds(3);
    static final Duration GRACE_OF_NEWER = Duration.ofMinutes(5);

    private final Map<Long, Long> unreachableSince = new HashMap<>();
    private Set<Long> surplusAtChange = Set.of();
    private int declared;

    /**
     * Returns the members to remove now. Call it periodically, on followers too.
     *
     * @param surplus the IDs of the members beyond {@code count}
     * @param unreachable false for every member if this member is not the leader
     */
    List<Long> due(int count, Set<Long> surplus, LongPredicate unreachable, long nowNanos) {
        if (count != declared) {
            // The number that a member reads at its start may be outdated, and a raised number removes no member.
            surplusAtChange = count < declared ? Set.copyOf(surplus) : Set.of();
            declared = count;
        }
        List<Long> gone = surplus.stream().filter(unreachable::test).sorted().toList();
        unreachableSince.keySet().retainAll(gone);
        return gone.stream()
                .filter(id -> nowNanos - unreachableSince.computeIfAbsent(id, first -> nowNanos)
                        >= (surplusAtChange.contains(id) ? GRACE : GRACE_OF_NEWER).toNanos())
                .toList();
    }
}
