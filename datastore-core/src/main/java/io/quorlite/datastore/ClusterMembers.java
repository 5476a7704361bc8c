package io.quorlite.datastore;

import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The API for Raft membership changes, one member at a time.
 *
 * <p>Only the leader can make changes; on a follower they fail with {@link DatastoreException.Kind#MEMBERSHIP}, so
 * prefer {@link Datastore#memberOrders}. A change's future completes when the change is committed. A change that is
 * currently unsafe, for example because too few reachable voters would remain, fails with
 * {@link DatastoreException.Kind#MEMBERSHIP} and has no effect. After any other failure, read the membership again to
 * find out whether the change took effect.
 *
 * <p>The <em>leader preference</em> consists of the arbiters and the leader domain. It is stored in the cluster, and
 * can be changed on any member.
 *
 * <p>Thread-safe; no method blocks.
 */
public interface ClusterMembers {
    /** Returns the committed membership as known to this member. */
    List<Member> all();

    /** Returns each member's replication progress, or an empty list if this member is not the leader. */
    List<MemberProgress> progress();

    /** Returns the ids of the arbiters, as known to this member. */
    Set<Long> arbiters();

    /**
     * Makes a member an arbiter, or an ordinary member again. An arbiter is a full replica that votes and can win an
     * election, but transfers leadership as soon as an ordinary voter is healthy and has caught up. Automatic role
     * management keeps an arbiter a voter.
     *
     * <p>Fails with {@link DatastoreException.Kind#MEMBERSHIP} if there is no such member.
     */
    CompletableFuture<Void> setArbiter(long memberId, boolean arbiter);

    /**
     * Sets a member's failure domain, such as a rack or site. An empty string means unknown.
     *
     * @throws IllegalArgumentException if {@code domain} has more than 200 characters, or a control character
     */
    CompletableFuture<Void> setFailureDomain(long memberId, String domain);

    /** Returns the leader domain as known to this member, or an empty string if there is none. */
    String leaderDomain();

    /**
     * Sets the failure domain in which the leader should be; an empty string means any. A leader elsewhere transfers
     * leadership to a voter in that domain after the voter has been healthy for ten seconds. A manual transfer out of
     * the domain stays in effect for ten minutes.
     *
     * @throws IllegalArgumentException if {@code domain} has more than 200 characters, or a control character
     */
    CompletableFuture<Void> setLeaderDomain(String domain);

    /**
     * Adds a learner (a non-voting member). Its id, name and address must be unused, and it must already be running: if
     * the leader cannot reach it within a few seconds, the future fails and nothing changes. Completes after the change
     * is committed and the learner has responded to the leader again.
     */
    CompletableFuture<Void> addLearner(Member member);

    /** Promotes a learner to a voter. Fails if the learner does not catch up within a few seconds. */
    CompletableFuture<Void> promote(long memberId);

    /** Demotes a voter to a learner. */
    CompletableFuture<Void> demote(long memberId);

    /**
     * Removes a member permanently; its id is never reused. Succeeds if the member is already removed. The leader
     * cannot be removed: transfer leadership first.
     *
     * <p>The cluster metadata about the member is deleted before the future completes. If the leader fails first, the
     * next leader deletes it.
     */
    CompletableFuture<Void> remove(long memberId);
}
