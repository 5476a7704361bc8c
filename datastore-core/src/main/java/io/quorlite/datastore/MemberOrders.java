package io.quorlite.datastore;

import io.quorlite.members.ExpectedMember;
import io.quorlite.replication.PeerAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The API for membership change requests that works on any member, like etcd's Cluster service. Changes are forwarded
 * to the current leader and are subject to the quorum check of {@link ClusterMembers}.
 *
 * <p>Each future completes when its change is committed, and each request is safe to retry. Futures fail with a
 * {@link DatastoreException}, whose kind tells whether the outcome is known. Thread-safe; no method blocks.
 */
public interface MemberOrders {
    /** Returns the members that were {@linkplain #add added} but have not joined the Raft group yet. */
    List<ExpectedMember> expected();

    /** Creates a description of a joining member, with a random id, to pass to {@link #add}. */
    static ExpectedMember newcomer(PeerAddress address, boolean learner) {
        // positive, because some clients store ids as signed numbers
        return new ExpectedMember(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), address, learner);
    }

    /**
     * Registers a joining member. As soon as that member runs, the leader adds it to the Raft group, as a voter unless
     * it is marked as a learner. An embedded store joins by being opened with a matching
     * {@link DatastoreConfig.Invitation}.
     */
    CompletableFuture<MemberOutcome> add(ExpectedMember joiningMember);

    /**
     * Removes a member permanently, like {@link ClusterMembers#remove}, but can also remove the leader or a member that
     * has not joined yet.
     */
    CompletableFuture<MemberOutcome> remove(long memberId);

    /** Removes a member like {@link #remove(long)}. With {@code force}, the removal may cost the cluster its quorum. */
    CompletableFuture<MemberOutcome> remove(long memberId, boolean force);

    /**
     * Promotes a learner that has caught up to a voter. Automatic role management, if enabled, then keeps it a voter.
     */
    CompletableFuture<MemberOutcome> promote(long memberId);

    /**
     * Demotes a voter, even the leader, to a learner. Automatic role management, if enabled, may promote it again.
     *
     * @param force whether the demotion may cost the cluster its quorum
     */
    CompletableFuture<MemberOutcome> demote(long memberId, boolean force);

    /** Makes a voter the leader, or any other voter if {@code memberId} is 0. */
    CompletableFuture<Void> transferLeadership(long memberId);

    /** Changes a member's peer address. Until then, the others reject a member that starts at a new address. */
    CompletableFuture<MemberOutcome> move(long memberId, PeerAddress address);
}
