package io.quorlite.datastore.internal;

import io.quorlite.datastore.ClusterMembers;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** {@link ClusterMembers} with the operations that only Quorlite's own components use. Thread-safe. */
public interface MembershipControl extends ClusterMembers {

    /** Returns the removed members known to this member, with the names that they had. */
    List<Member> former();

    /**
     * Checks whether applying {@code action} to a member now would endanger the quorum. Every operation that makes a
     * voter unavailable or removes its vote uses this check. Call it on the leader.
     *
     * <p>A voter that failed just after its last response still counts as reachable. A caller that acts on the result
     * should therefore repeat the check for a while, passing the time since its first check as {@code heardWithin}.
     * Only voters that have responded since that first check then count.
     *
     * @param heardWithin voters that responded within this period count as reachable
     * @return a human-readable reason why the action is unsafe, or empty if it is safe
     */
    Optional<String> refusal(QuorumGuard.Action action, long memberId, Duration heardWithin);

    /**
     * Registers a cleanup that deletes a member's system records after that member is removed from the cluster. The
     * cleanup also runs for members that were removed before this call.
     */
    void clearWithMember(MemberBelongings belongings);

    /**
     * Sets the source of this member's status on a topic, which other members fetch with {@link #statusOf}. The
     * application chooses the topics and the format.
     *
     * @param status called on a network thread, so it must not block
     */
    void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status);

    /**
     * Fetches the status that another member {@linkplain #publishStatus publishes}. The result is empty if that member
     * publishes none on that topic. The future fails if that member is unreachable, or does not respond within two
     * seconds.
     */
    CompletableFuture<byte[]> statusOf(long memberId, String topic);
}
