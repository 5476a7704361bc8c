package io.quorlite.agent.cluster.recover;

import io.quorlite.internal.raft.history.LogHistory.Ancestry;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.List;

/**
 * Checks, before a cluster is recovered from one surviving member, that no other known member has a more up-to-date
 * Raft log. Does no I/O.
 */
public final class ReplicaComparison {
    private ReplicaComparison() {}

    /**
     * Checks that no other known replica has a more up-to-date Raft log. Committed entries decide before terms, because
     * a member that was rolled back can reach a higher term without them.
     *
     * @param own the replica that is to become the new cluster
     * @param others the other replicas that could be inspected
     * @throws AgentException if another replica's log is more up to date, has diverged, or belongs to another cluster
     */
    public static void requireMostUpToDate(LogEnd own, List<LogEnd> others) {
        for (LogEnd other : others) {
            requireSameCluster(own, other);
            boolean hasMore = other.lacksCommitsOf(own);
            if (isRolledBack(own, other)) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "HISTORIES_DIVERGED",
                        "Refused: " + other.name() + " has committed entries that " + own.name() + " lacks"
                                + (hasMore ? ", and " + own.name() + " has some that " + other.name() + " lacks" : "")
                                + ". A member was probably started from an older disk image or a copy.",
                        hasMore
                                ? "Keep a copy of both directories. Then recover on the node whose writes you want to"
                                        + " keep, and leave the other node out of the comparison."
                                : "Recover on " + other.name() + " instead.");
            }
            if (lags(own, other)) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "NOT_THE_LONGEST_LOG",
                        "Refused: the Raft log of " + other.name() + " (term " + other.lastTerm() + ", index "
                                + other.lastIndex() + ") is more up to date than that of " + own.name() + " (term "
                                + own.lastTerm() + ", index " + own.lastIndex() + "). Recover on " + other.name()
                                + " instead.",
                        "");
            }
        }
    }

    static void requireSameCluster(LogEnd own, LogEnd other) {
        if (!other.clusterId().equals(own.clusterId())) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "OTHER_CLUSTER",
                    other.name() + " belongs to cluster " + other.clusterId() + ", but this node belongs to cluster "
                            + own.clusterId() + ".",
                    "");
        }
    }

    /** Returns whether {@link #requireMostUpToDate} accepts {@code own} among logs of the same cluster. */
    static boolean isMostUpToDate(LogEnd own, List<LogEnd> others) {
        return others.stream().noneMatch(other -> isRolledBack(own, other) || lags(own, other));
    }

    /** Returns whether {@code own} lacks committed entries of {@code other} in a way that lag does not explain. */
    static boolean isRolledBack(LogEnd own, LogEnd other) {
        return own.lacksCommitsOf(other) && (other.lacksCommitsOf(own) || own.isAtLeastAsUpToDateAs(other));
    }

    private static boolean lags(LogEnd own, LogEnd other) {
        return !other.lacksCommitsOf(own) && !own.isAtLeastAsUpToDateAs(other);
    }

    /** Returns the names of the replicas with entries that {@code own} lacks, whether committed or not. */
    public static List<String> withOtherEntries(LogEnd own, List<LogEnd> others) {
        return others.stream()
                .filter(other ->
                        own.runs().relationTo(other.runs()) == Ancestry.DIVERGED || !own.isAtLeastAsUpToDateAs(other))
                .map(LogEnd::name)
                .toList();
    }

    /**
     * Returns the names of the members whose Raft logs were not compared with {@code own}. Entries that only those
     * members have will be lost in the recovery.
     */
    public static List<String> uninspected(LogEnd own, List<LogEnd> others) {
        return own.members().stream()
                .filter(name -> !name.equals(own.name())
                        && others.stream().noneMatch(other -> other.name().equals(name)))
                .toList();
    }
}
