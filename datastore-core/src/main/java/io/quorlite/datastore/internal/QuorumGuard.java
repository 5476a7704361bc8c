package io.quorlite.datastore.internal;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.membership.roles.RolePlanner;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Checks whether a member can be removed, demoted or stopped without losing the quorum. Enough of the remaining voters
 * must be online and caught up to form a majority. Does no I/O.
 */
public final class QuorumGuard {
    /** An operation on a member that could cost the cluster its quorum. */
    public enum Action {
        /** The member is removed from the cluster. */
        REMOVE("removing", false),
        /** The member is demoted from voter to non-voter. */
        DEMOTE("demoting", false),
        /** The member is stopped temporarily and remains a voter. */
        STOP("stopping", true),
        /**
         * The member's certificates are revoked. The other members then reject its connections, but it counts as a
         * voter until it is removed.
         */
        SHUT_OUT("revoking the certificates of", true);

        private final String verb;
        private final boolean counted;

        /**
         * Creates an action.
         *
         * @param verb the action's name in messages, such as "removing"
         * @param counted whether the affected member remains a voter after the action, and so still counts toward the
         *     quorum size
         */
        Action(String verb, boolean counted) {
            this.verb = verb;
            this.counted = counted;
        }
    }

    private final List<RoleMember> members;
    private final LongFunction<String> names;

    private QuorumGuard(List<RoleMember> members, LongFunction<String> names) {
        this.members = members;
        this.names = names;
    }

    /**
     * Checks whether removing, demoting or stopping a member would lose the quorum. Returns a message for the operator
     * with the reason and a safe alternative, or empty if the action is allowed. Does not check whether the member is
     * the leader. The member of a single-node cluster may be stopped.
     *
     * @param names maps member IDs to names
     */
    public static Optional<String> refusal(
            Action action, long memberId, List<RoleMember> members, LongFunction<String> names) {
        return new QuorumGuard(members, names).refusal(action, memberId);
    }

    private Optional<String> refusal(Action action, long memberId) {
        boolean votes = members.stream().anyMatch(m -> m.id() == memberId && m.role() == Role.VOTER);
        List<RoleMember> voters =
                members.stream().filter(m -> m.role() == Role.VOTER).toList();
        if (action != Action.STOP && !RolePlanner.hasHealthyMajority(voters)) {
            return Optional.of(withoutMajority(voters));
        }
        if (!votes || action == Action.STOP && members.size() == 1) {
            return Optional.empty();
        }
        List<RoleMember> others =
                voters.stream().filter(m -> m.id() != memberId).toList();
        if (!action.counted && others.isEmpty()) {
            return Optional.of(onlyVoter(action, memberId));
        }
        int needed = (action.counted ? voters : others).size() / 2 + 1;
        long alive = alive(others);
        return alive >= needed
                ? Optional.empty()
                : Optional.of(wouldLoseQuorum(action, memberId, alive, needed, others));
    }

    private String onlyVoter(Action action, long memberId) {
        String name = names.apply(memberId);
        if (members.size() == 1 && action == Action.DEMOTE) {
            return "Refused: " + name + " is the only member, so no other node can take over as voter and leader. Add"
                    + " a node first, or stop " + name + " for the maintenance.";
        }
        return members.size() == 1
                ? "Refused: " + name + " holds the only copy of the data; " + action.verb
                        + " it would delete the cluster. To wipe it: " + Step.of("reset")
                : "Refused: " + name + " is the only voter; " + action.verb
                        + " it would leave the cluster without voters. Wait until another node is promoted, or"
                        + " promote one first.";
    }

    private String wouldLoseQuorum(Action action, long memberId, long alive, int needed, List<RoleMember> others) {
        return String.format(
                Locale.ROOT,
                "Refused: %s %s would leave %d of the %d healthy voters needed for a quorum. %s"
                        + " To override: --force (may lose quorum).",
                action.verb,
                names.apply(memberId),
                alive,
                needed,
                action == Action.SHUT_OUT && refusal(Action.REMOVE, memberId).isEmpty()
                        ? "Remove the node instead, which also rejects its connections: "
                                + Step.of("remove-node", Step.quoted(names.apply(memberId))) + "."
                        : recoveryAdvice(others) + " or add a node first.");
    }

    private String withoutMajority(List<RoleMember> voters) {
        return String.format(
                Locale.ROOT,
                "Refused: the cluster has %d of the %d healthy voters needed for a quorum, so no"
                        + " membership change can be committed. %s or see: " + Step.of("recover force-single"),
                alive(voters),
                voters.size() / 2 + 1,
                recoveryAdvice(voters));
    }

    /** Returns advice for regaining the quorum, as the start of a sentence that the caller continues with "or". */
    private String recoveryAdvice(List<RoleMember> voters) {
        String offline = named(voters.stream().filter(m -> !m.online()).toList());
        String lagging =
                named(voters.stream().filter(m -> m.online() && !m.caughtUp()).toList());
        if (!offline.isEmpty()) {
            return "Bring " + offline + " back online,";
        }
        return lagging.isEmpty() ? "Promote a node" : "Wait for " + lagging + " to catch up,";
    }

    private String named(List<RoleMember> some) {
        return some.stream().map(m -> names.apply(m.id())).collect(Collectors.joining(" and "));
    }

    private static long alive(List<RoleMember> voters) {
        return voters.stream().filter(m -> m.online() && m.caughtUp()).count();
    }
}
