package io.quorlite.internal.membership.roles;

/**
 * A member's own view of how suitable it is as the leader.
 *
 * @param outranked whether another voter has a higher rank
 * @param domainVersion a number that changes whenever an operator sets the leader domain
 */
public record Candidacy(Rank rank, Fitness fitness, boolean outranked, long domainVersion) {
    /** The candidacy of a member that has just started. */
    public static final Candidacy NONE = new Candidacy(Rank.ORDINARY, Fitness.RELUCTANT, false, 0);

    /**
     * How strongly a member is preferred as the leader, from least to most preferred. The ordinals are sent to other
     * members.
     */
    public enum Rank {
        ARBITER,
        ORDINARY,
        /** The member is in the failure domain that an operator has chosen for the leader. */
        PREFERRED;

        /**
         * Returns how strongly a member is preferred as the leader. {@code leaderDomain} is the failure domain in which
         * the leader should be, or empty if none is set.
         */
        public static Rank of(MemberAttributes member, String leaderDomain) {
            if (member.arbiter()) {
                return ARBITER;
            }
            return !leaderDomain.isEmpty() && leaderDomain.equals(member.failureDomain()) ? PREFERRED : ORDINARY;
        }

        public boolean isAbove(Rank other) {
            return compareTo(other) > 0;
        }
    }

    /** Returns this candidacy with a fitness of at most {@code limit}. */
    public Candidacy atMost(Fitness limit) {
        return fitness.isAbove(limit) ? new Candidacy(rank, limit, outranked, domainVersion) : this;
    }
}
