package io.quorlite.datastore.internal.replication;

import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.members.VersionSkewException;
import io.quorlite.replication.CorruptLogException;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A replicated log: entries proposed on any member are delivered to every member in the same order. This interface
 * hides the Raft library from the layers above. It is implemented by the SOFAJRaft adapter and, for tests, by a
 * deterministic in-memory log.
 *
 * <p>All methods are thread-safe. Only {@link #start}, {@link #restart} and {@link #close} block.
 */
public interface Replication extends AutoCloseable {
    /**
     * Starts replication. Committed entries above {@code Replica.completeIndex()} are delivered to {@code replica} on a
     * single apply thread.
     *
     * @throws IOException if the log or the vote file cannot be opened; a {@link CorruptLogException} if the log is
     *     corrupt
     */
    void start(Replica replica) throws IOException;

    /**
     * Proposes an entry, forwarding it to the leader if this member is a follower. If it commits, it is delivered to
     * this member's replica. {@code listener} is notified of at most one failure, and must not block.
     *
     * @param entry the entry, of at most {@link #entryBytesMax()} bytes; ownership passes to this method
     */
    void propose(byte[] entry, ProposalListener listener);

    /**
     * Obtains a read index for a linearizable read: a state that has applied this index contains every write
     * acknowledged before the call. The caller must wait until this member has applied it.
     *
     * <p>A quorum confirms the index after the call, without a log entry and without relying on clocks. Otherwise the
     * future fails with a {@link ReplicationException}. It completes on a Raft thread, so callbacks must not block.
     */
    CompletableFuture<Long> readBarrier();

    /**
     * Sends a request to the leader, which handles it in {@link Replica#answer}. If this member is the leader, the
     * request is handled locally. The request is not replicated and is never retried.
     */
    CompletableFuture<byte[]> askLeader(byte[] request);

    /** Returns this member's current Raft status. */
    ReplicationStatus status();

    /**
     * Returns whether {@link #status} would report this member as the leader. Cheap enough to call for every request.
     */
    default boolean isLeader() {
        return status().isLeader();
    }

    /**
     * Returns the committed membership as known to this member. A member that is being promoted or demoted is listed as
     * a learner.
     */
    List<Member> members();

    /**
     * Returns the permanently removed members, as far as this member has applied the log. Removals in progress are not
     * included.
     */
    default List<Member> formerMembers() {
        return List.of();
    }

    /** Returns the replication metrics. */
    default ReplicationCounts counts() {
        return ReplicationCounts.NONE;
    }

    /** Returns the partial failures that this member currently observes. */
    default List<Impairment> impairments() {
        return List.of();
    }

    /**
     * Returns the IDs of the voters with a recently stalled disk or apply thread. Only the leader knows all of them.
     */
    default Set<Long> stalledVoters() {
        return Set.of();
    }

    /**
     * Returns whether bulk data is moving between this member and another. A large proposal that takes long is then
     * probably making progress on a slow link, and proposing it again would only delay it.
     */
    default boolean isTransferring() {
        return false;
    }

    /**
     * Returns whether this member's fsyncs and round trips take a millisecond or less. A proposal then loses little
     * time if it waits for an earlier one to commit. Does not block.
     */
    default boolean commitsQuickly() {
        return false;
    }

    /**
     * Sets the source of this member's status on a topic, which other members fetch with {@link #statusOf}. The
     * application chooses the topics and the format.
     *
     * @param status called on a network thread, so it must not block
     */
    default void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status) {}

    /**
     * Fetches the status that another member {@linkplain #publishStatus publishes}. The result is empty if that member
     * publishes none on that topic. The future fails if that member is unreachable, or does not respond within two
     * seconds.
     */
    default CompletableFuture<byte[]> statusOf(long memberId, String topic) {
        return CompletableFuture.completedFuture(new byte[0]);
    }

    /**
     * Sets the source of this member's candidacy: its own view of how suitable it is as the leader. A leader uses the
     * candidacies to choose the target of a leadership transfer.
     *
     * @param candidacy called on a network thread, so it must not block
     */
    default void publishCandidacy(Supplier<Candidacy> candidacy) {}

    /** Returns each member's replication progress, or an empty list if this member is not the leader. */
    List<MemberProgress> progress();

    /**
     * Publishes this member's configured name and client URLs to the cluster, unless they are already known. Never
     * publishes the peer address, because that could undo a {@link MemberChange.Move}. Does not retry, so call it until
     * it returns true.
     *
     * @return whether the cluster has this member's current name and client URLs
     */
    boolean announce();

    /**
     * Takes a Raft snapshot and compacts the log, dropping entries that the database has durably applied and that no
     * slightly lagging follower needs. This happens automatically as the log grows; the method is for operators and
     * tests.
     *
     * @return a future that completes when the log has been compacted
     */
    CompletableFuture<Void> compactLog();

    /**
     * Starts to drop the applied log entries that no member or backup is waiting for, if they take much disk space.
     * Call it periodically while disk space is low. Does not block.
     */
    default void shrinkLog() {}

    /**
     * Transfers leadership to {@code memberId}. If {@code memberId} is 0, chooses the healthiest voter that is not
     * lagging, and the best by the leader preference among equals. Completes when another member is known to lead. An
     * unhealthy target passes the leadership on.
     */
    CompletableFuture<Void> transferLeadership(long memberId);

    /**
     * Starts connecting to the given joining members, which are not in the Raft group yet. Connection attempts to a
     * member continue until a later call of this method omits that member. Returns the ids of the members that are
     * connected and so can be added to the group.
     */
    default Set<Long> reach(Collection<Member> joiningMembers) {
        return joiningMembers.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Makes a membership change, one at a time. Completes when the change is committed. */
    CompletableFuture<Void> changeMember(MemberChange change);

    int entryBytesMax();

    /** A callback that installs a snapshot file and takes ownership of it. */
    interface Installation {
        void install(Path copy) throws IOException;
    }

    /** Returns whether there are other voters from which {@link #fetchDatabase} could get a snapshot. */
    default boolean canFetchDatabase() {
        return false;
    }

    /**
     * Fetches the leader's snapshot because this member's database is unusable. During the transfer, this member keeps
     * its Raft log and remains a voter. It may leave committed entries unapplied until {@link #restart} is called.
     *
     * @param leastIndex the minimum applied index of the snapshot
     * @param installation receives the complete snapshot, and may block; it throws to reject the snapshot
     * @return a future that completes when the snapshot is installed. It fails, and the caller should retry, if there
     *     is no leader, this member is the leader, or the transfer fails
     */
    default CompletableFuture<Void> fetchDatabase(long leastIndex, Installation installation) {
        return CompletableFuture.failedFuture(new ReplicationException(
                ReplicationException.Kind.MEMBERSHIP, "there is no other member to fetch a snapshot from"));
    }

    /**
     * Restarts replication with the same replica, as a process restart would: committed entries above
     * {@code Replica.completeIndex()} are delivered again. Blocks until replication has started again, which takes as
     * long as starting a member.
     *
     * @param meanwhile runs between the stop and the start, while nothing else calls the replica
     */
    default void restart(Runnable meanwhile) throws IOException {
        throw new IOException("this Replication implementation does not support restart");
    }

    /** Stops replication: transfers leadership if that is quick, then closes the log. Idempotent. */
    @Override
    void close();

    /**
     * Sets the condition under which this member neither starts beside a peer of an older release, nor connects to one.
     * Call it before {@link #start}. The condition must not block.
     */
    default void rejectOlderPeersWhile(BooleanSupplier condition) {}

    /** Throws if a reachable peer runs an older release. Blocks, unless an earlier call or the start has found none. */
    default void requireNoOlderPeers(List<Member> members) throws VersionSkewException {}
}
