package io.quorlite.datastore.internal.replication;

import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;

/** A membership change that affects one member. */
public sealed interface MemberChange {
    /** Adds a new member as a learner (non-voting). */
    record AddLearner(Member member) implements MemberChange {}

    /** Promotes a learner that has caught up to a voter. */
    record Promote(long memberId) implements MemberChange {}

    /** Demotes a voter to a learner. */
    record Demote(long memberId) implements MemberChange {}

    /** Changes a member's peer address. */
    record Move(long memberId, PeerAddress address) implements MemberChange {}

    /** Removes a member. */
    record Remove(long memberId) implements MemberChange {}
}
