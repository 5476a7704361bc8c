package io.quorlite.datastore;

/**
 * The outcome of a membership change requested through {@link MemberOrders}. Only {@link #DONE} means that something
 * changed.
 */
public enum MemberOutcome {
    DONE,
    /** No member has this id, or the member was already removed. */
    NO_SUCH_MEMBER,
    /** The member is already a voter. */
    NOT_A_LEARNER,
    /** The member is unreachable or lags too far behind to be promoted. */
    NOT_IN_SYNC,
    /** The change would leave the cluster without a voter. */
    LAST_VOTER,
    /** Too few voters are reachable for the cluster to keep its quorum after the change. */
    UNHEALTHY,
    /** Another member has this address. */
    ADDRESS_TAKEN,
    /** Too many added members have not joined yet. One of them must join before another can be added. */
    TOO_MANY,
    /** This member was started without a peer address, so no other member can join it. */
    NO_NETWORK
}
