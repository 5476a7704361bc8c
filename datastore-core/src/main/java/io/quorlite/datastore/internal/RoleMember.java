package io.quorlite.datastore.internal;

import org.jspecify.annotations.Nullable;

/**
 * One member's state, from which {@code RolePlanner} chooses role changes.
 *
 * @param role the current role
 * @param wish the role that an operator assigned (pinned); null if the role is chosen automatically
 * @param leader whether the member is the leader
 * @param online whether the member has recently responded to the leader
 * @param caughtUp whether its lag is small enough that it would not delay commits as a voter; false for a voter whose
 *     disk or apply thread is stalled
 * @param joining whether it has not yet been assigned its first role
 * @param draining whether it should give up its vote and leadership as soon as that is safe
 * @param failureDomain its failure domain, such as a rack or zone; empty if unknown
 * @param weight of two candidates, the one with the lower weight is preferred
 */
public record RoleMember(
        long id,
        Role role,
        @Nullable Role wish,
        boolean leader,
        boolean online,
        boolean caughtUp,
        boolean joining,
        boolean draining,
        String failureDomain,
        int weight) {}
