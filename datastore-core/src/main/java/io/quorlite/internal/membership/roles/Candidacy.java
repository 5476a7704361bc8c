package io.quorlite.internal.membership.roles;

/**
 * A member's own view of how suitable it is as the leader.
 *
 * @param willing false while the member should not receive leadership by preference: for example, it is stopping, draining, being upgraded
 *     or being repaired, or its disk is full
 * @param ranked whether the cluster has an arbiter or a leader domain
 * @param outranked whether another voter has a higher rank
 * @param domainVersion a number that changes whenever an operator sets the leader domain
 */
public record Candidacy(Rank rank, boolean willing, boolean ranked, boolean outranked, long domainVersion) {
    /** The candidacy of a member that has just started, or of a cluster without a leader preference. */
    public static final Candidacy NONE = new Candidacy(Rank.ORDINARY, false, false, false, 0);

    /** A member's place in the leader preference, lowest first. The ordinals are sent to other members. */
    public enum Rank {
        ARBITER,
        ORDINARY,
        /** The member is in the leader domain. */
        PREFERRED;

        /** Returns the rank of a member. {@code leaderDomain} is empty if the cluster has none. */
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

    public Candidacy unwilling() {
        return new Candidacy(rank, false, ranked, outranked, domainVersion);
    }
}
