package io.quorlite.datastore;

/**
 * The outcome of a membership change requested through {@link MemberOrders}. Only {@link #DONE} means that something
 * changed.
 */
public enum MemberOutcome {
    DONE,
    /** No member has this id, or the member was already removed. */
    NO_SUCH_MEMBER,
    /** The member to promote is already a voter. */
    NOT_A_LEARNER,
    /** The learner to promote is unreachable or lags too far behind the leader. */
    NOT_IN_SYNC,
    /** The change would leave the cluster without a voter. */
    LAST_VOTER,
    /** Too few voters are reachable for the cluster to keep its quorum after the change. */
    UNHEALTHY,
    /** Another member already has the requested peer address. */
    ADDRESS_TAKEN,
    /**
     * The new member was not added, because too many added members have not joined yet. One of them must join first.
     */
    TOO_MANY,
    /**
     * The new member was not added, because this member was started without a peer address, so no other member can
     * reach it.
     */
    NO_NETWORK
}
