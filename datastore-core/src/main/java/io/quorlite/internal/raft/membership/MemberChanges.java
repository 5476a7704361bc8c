package io.quorlite.internal.raft.membership;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.jraft.EngineNode;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.FollowerProgress;
import io.quorlite.internal.raft.state.Leadership;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.entity.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Performs membership changes on the leader, one member at a time, as {@link MembershipChangeSteps} on a dedicated
 * thread. Rejects changes that could cost the cluster its quorum.
 *
 * <p>A multi-step change first records its intent in the log, so that the next leader can finish it; see
 * {@link MembershipState} and {@link #finishInterruptedChanges}.
 */
public final class MemberChanges {
    private static final Logger LOG = Loggers.getLogger(MemberChanges.class);
    private static final long REACH_MILLIS_MAX = 4_000;
    private static final long CATCH_UP_MILLIS_MAX = 5_000;
    /**
     * How long a membership change waits for a majority of the voters in the new configuration to respond. This equals
     * the time for which a leader tolerates members that are connected but unresponsive.
     */
    private static final long RESPONSE_MILLIS_MAX = 2_000;

    private static final long FIRST_ENTRY_MILLIS_MAX = 5_000;
    private static final long FINISH_INTERVAL_MILLIS = 1_000;
    private static final long SEEN_MILLIS_MAX = 2_000;

    private final EngineNode engine;
    private final Node node;
    private final Leadership leadership;
    private final Membership membership;
    private final FollowerProgress progress;
    private final MembershipChangeSteps steps;
    private final ScheduledExecutorService worker;
    private final AtomicBoolean busy = new AtomicBoolean();

    public MemberChanges(
            EngineNode engine,
            Leadership leadership,
            Membership membership,
            FollowerProgress progress,
            ScheduledExecutorService worker) {
        this.engine = engine;
        this.node = engine.node();
        this.leadership = leadership;
        this.membership = membership;
        this.progress = progress;
        this.steps = new MembershipChangeSteps(engine, leadership);
        this.worker = worker;
    }

    public void start() {
        worker.scheduleWithFixedDelay(
                this::finishInterruptedChanges, FINISH_INTERVAL_MILLIS, FINISH_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Returns whether a membership change is in progress, in which case a quorum may need majorities of both the old
     * and the new voters.
     */
    public boolean inProgress() {
        return busy.get() || steps.unanswered() || membership.joint();
    }

    public CompletableFuture<Void> change(MemberChange change) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        if (!leadership.view().leading()) {
            result.completeExceptionally(
                    new ReplicationException(Kind.NOT_LEADER, "only the leader can change the membership"));
            return result;
        }
        if (!busy.compareAndSet(false, true)) {
            result.completeExceptionally(
                    new ReplicationException(Kind.OVERLOADED, "another membership change is in progress"));
            return result;
        }
        worker.execute(() -> {
            try {
                awaitFirstEntry();
                run(change);
                // SOFAJRaft's membership is slightly ahead of the membership that this member has applied. Wait until
                // they match, so that the caller sees the change once it completes.
                steps.await(SEEN_MILLIS_MAX, () -> membership.current().equals(engine.newestMembers()));
                changeFinished();
                result.complete(null);
            } catch (ReplicationException | RuntimeException e) {
                changeFinished();
                result.completeExceptionally(translate(e));
            } catch (InterruptedException e) {
                changeFinished();
                result.completeExceptionally(new ReplicationException(Kind.STOPPED, "the Raft node is stopping"));
                Thread.currentThread().interrupt();
            }
        });
        return result;
    }

    /**
     * Waits until a new leader has applied its first entry, because only then does the leader know the current
     * membership.
     */
    private void awaitFirstEntry() throws ReplicationException, InterruptedException {
        if (leadership.view().ready()) {
            return;
        }
        steps.await(
                FIRST_ENTRY_MILLIS_MAX,
                () -> leadership.view().ready() || !leadership.view().leading());
        if (!leadership.view().ready()) {
            throw new ReplicationException(
                    Kind.NOT_LEADER,
                    "the leader changed and has not applied its first entry yet; retry the membership change");
        }
    }

    private void changeFinished() {
        membership.expect(0);
        busy.set(false);
    }

    /**
     * Converts the {@code IllegalStateException} that SOFAJRaft throws after losing leadership to
     * {@code LEADER_CHANGED}.
     */
    private static Exception translate(Exception e) {
        return e instanceof IllegalStateException
                ? new ReplicationException(Kind.LEADER_CHANGED, String.valueOf(e.getMessage()))
                : e;
    }

    private void run(MemberChange change) throws ReplicationException, InterruptedException {
        if (change instanceof MemberChange.AddLearner add) {
            addLearner(add.member());
        } else if (change instanceof MemberChange.Promote promote) {
            promote(promote.memberId());
        } else if (change instanceof MemberChange.Demote demote) {
            demote(demote.memberId());
        } else if (change instanceof MemberChange.Move move) {
            move(move.memberId(), move.address());
        } else if (change instanceof MemberChange.Remove remove) {
            remove(remove.memberId());
        } else {
            throw new AssertionError(change);
        }
    }

    /**
     * Finishes membership changes that were interrupted by a change of leader. A promotion or demotion briefly takes a
     * member out of the Raft configuration; a member left outside is added back as a learner. A member whose removal
     * had begun is marked as removed.
     */
    private void finishInterruptedChanges() {
        engine.endEndlessLease();
        if (leadership.view().ready() && membership.isConfigurationAt(engine.lastIndex())) {
            // The replica never sees a configuration entry, so reads and snapshots wait for the entry after it.
            steps.proposeEmptyEntry();
        }
        List<Long> joined = membership.outsideConfiguration(MembershipState.JOINED);
        List<Long> leaving = membership.outsideConfiguration(MembershipState.LEAVING);
        boolean nothing = joined.isEmpty() && leaving.isEmpty();
        if (nothing || !leadership.view().ready() || membership.joint() || !busy.compareAndSet(false, true)) {
            return;
        }
        try {
            for (long id : joined) {
                LOG.info(
                        "adding member {} back as a learner after an interrupted promotion or demotion",
                        MemberIds.text(id));
                membership.expect(id);
                addBackAsLearner(id, PeerIds.of(id));
            }
            for (long id : leaving) {
                recordState(id, MembershipState.REMOVED);
            }
        } catch (ReplicationException | RuntimeException e) {
            LOG.info("cannot finish an interrupted membership change yet; will retry: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            changeFinished();
        }
    }

    /**
     * Adds a learner, provided that the leader can reach it. The learner's name and address are replicated before other
     * members have to connect to it. Returns after the learner has responded.
     */
    private void addLearner(Member member) throws ReplicationException, InterruptedException {
        long id = member.id();
        PeerId peer = PeerIds.of(id);
        requireNew(member);
        if (!node.listLearners().contains(peer)) {
            requireReachable(member);
            steps.append(
                    "replicate the address of new member " + member.name(),
                    membership.registry().entryWith(member));
        }
        steps.run(
                "add learner " + member.name(),
                done -> node.addLearners(List.of(peer), done),
                () -> node.listLearners().contains(peer) && progress.alive(id));
    }

    private void requireReachable(Member member) throws ReplicationException, InterruptedException {
        membership.registry().addJoiningMember(member);
        membership.expect(member.id());
        if (!steps.await(REACH_MILLIS_MAX, () -> membership.isConnected(member.id()))) {
            throw refused(member.name() + " cannot be reached at " + member.peerAddress());
        }
    }

    private void requireNew(Member member) throws ReplicationException {
        if (membership.registry().state(member.id()).compareTo(MembershipState.LEAVING) >= 0) {
            throw refused("member " + MemberIds.text(member.id()) + " was removed, and its ID cannot be reused");
        }
        for (Member each : membership.members()) {
            boolean same = each.id() == member.id();
            if (same && (!each.learner() || !each.name().equals(member.name()))) {
                throw refused("member " + MemberIds.text(member.id()) + " is already in the cluster");
            }
            if (!same && each.name().equals(member.name())) {
                throw refused("a member named " + member.name() + " already exists");
            }
            if (!same && each.peerAddress().equals(member.peerAddress())) {
                throw refused("member " + each.name() + " already has the address " + member.peerAddress());
            }
        }
    }

    /**
     * Promotes a learner. SOFAJRaft cannot do that in place, so the learner is removed and then added as a voter. If it
     * is already removed, it is only added.
     */
    private void promote(long memberId) throws ReplicationException, InterruptedException {
        PeerId peer = PeerIds.of(memberId);
        if (node.listPeers().contains(peer)) {
            return;
        }
        requireNotLeaving(memberId);
        List<PeerId> voters = new ArrayList<>(node.listPeers());
        voters.add(peer);
        membership.expect(memberId);
        if (node.listLearners().contains(peer)) {
            awaitCaughtUp(memberId);
            requireMajority("after promoting " + name(memberId), voters);
            recordState(memberId, MembershipState.JOINED);
            steps.run(
                    "remove learner " + name(memberId) + " to add it as a voter",
                    done -> node.removeLearners(List.of(peer), done),
                    () -> !node.listLearners().contains(peer));
        }
        try {
            steps.run(
                    "add voter " + name(memberId),
                    done -> node.addPeer(peer, done),
                    () -> node.listPeers().contains(peer));
        } catch (ReplicationException e) {
            if (e.kind() == Kind.MEMBERSHIP) {
                addBackAsLearner(
                        // the member did not catch up; after any other error, the next leader adds it back as a learner
                        memberId, peer);
            }
            throw e;
        }
    }

    /**
     * Waits until the learner's match index reaches the current commit index. The learner then has the configuration
     * entry that added it, without which it grants no votes, and it does not delay commits as a voter.
     */
    private void awaitCaughtUp(long memberId) throws ReplicationException, InterruptedException {
        long wanted = node.getLastCommittedIndex();
        boolean caughtUp = steps.await(
                CATCH_UP_MILLIS_MAX, () -> progress.alive(memberId) && progress.matchIndex(memberId) >= wanted);
        if (!caughtUp) {
            throw refused(
                    progress.alive(memberId)
                            ? name(memberId) + " has not caught up: its log is at index "
                                    + progress.matchIndex(memberId) + " of " + wanted
                            : name(memberId) + " is not responding");
        }
    }

    private void demote(long memberId) throws ReplicationException, InterruptedException {
        PeerId peer = PeerIds.of(memberId);
        if (node.listLearners().contains(peer)) {
            return;
        }
        requireNotLeaving(memberId);
        membership.expect(memberId);
        if (node.listPeers().contains(peer)) {
            requireRemovable(memberId, peer);
            recordState(memberId, MembershipState.JOINED);
            removeVoter(memberId, peer);
        }
        addBackAsLearner(memberId, peer);
    }

    /** Records a new peer address for a member. Established connections are unaffected. */
    private void move(long memberId, PeerAddress address) throws ReplicationException, InterruptedException {
        requireNotLeaving(memberId);
        for (Member each : membership.members()) {
            if (each.id() != memberId && each.peerAddress().equals(address)) {
                throw refused("member " + each.name() + " already has the address " + address);
            }
        }
        Member known = membership.registry().member(memberId, false);
        Member moved = new Member(memberId, known.name(), address, false, known.clientUrls());
        steps.append("change the address of " + known.name() + " to " + address, MemberRegistry.entryOf(moved));
    }

    private void addBackAsLearner(long memberId, PeerId peer) throws ReplicationException, InterruptedException {
        steps.run(
                "add learner " + name(memberId),
                done -> node.addLearners(List.of(peer), done),
                () -> node.listLearners().contains(peer));
    }

    private void remove(long memberId) throws ReplicationException, InterruptedException {
        PeerId peer = PeerIds.of(memberId);
        if (node.listPeers().contains(peer)) {
            requireRemovable(memberId, peer);
            recordState(memberId, MembershipState.LEAVING);
            removeVoter(memberId, peer);
        } else if (node.listLearners().contains(peer)) {
            recordState(memberId, MembershipState.LEAVING);
            steps.run(
                    "remove learner " + name(memberId),
                    done -> node.removeLearners(List.of(peer), done),
                    () -> !node.listLearners().contains(peer));
        } else if (membership.registry().find(memberId) == null) {
            throw refused("the cluster has no member " + MemberIds.text(memberId));
        }
        // from now on, peers reject the member's connections and tell it that it was removed
        recordState(memberId, MembershipState.REMOVED);
    }

    private void requireRemovable(long memberId, PeerId peer) throws ReplicationException, InterruptedException {
        if (memberId == leadership.view().leaderId()) {
            throw refused("member " + name(memberId) + " is the leader; transfer leadership first");
        }
        List<PeerId> rest = new ArrayList<>(node.listPeers());
        rest.remove(peer);
        if (rest.isEmpty()) {
            throw refused("member " + name(memberId) + " is the only voter");
        }
        requireMajority("without " + name(memberId), rest);
    }

    /**
     * Checks that a majority of {@code voters}, the voters after a membership change, stores entries now. Otherwise the
     * new configuration could not commit the change, and the cluster would be stuck in joint consensus. Earlier
     * responses do not count, because a member may have just been stopped. Neither do heartbeats, which need no disk.
     */
    private void requireMajority(String what, List<PeerId> voters) throws ReplicationException, InterruptedException {
        Map<Long, Long> matched =
                voters.stream().map(PeerIds::memberId).collect(Collectors.toMap(id -> id, progress::matchIndex));
        long leaderId = leadership.view().leaderId();
        Supplier<List<Long>> unresponsive = () -> voters.stream()
                .map(PeerIds::memberId)
                .filter(id -> id != leaderId && progress.matchIndex(id) <= matched.getOrDefault(id, 0L))
                .toList();
        if (!steps.await(RESPONSE_MILLIS_MAX, () -> unresponsive.get().size() * 2 < voters.size())) {
            if (!engine.leadsNow()) {
                throw new ReplicationException(Kind.LEADER_CHANGED, "the leader changed; retry the membership change");
            }
            throw refused(what + ", too few of the " + voters.size()
                    + " voters would be reachable for a quorum; not responding: "
                    + unresponsive.get().stream().map(this::name).toList());
        }
    }

    private void removeVoter(long memberId, PeerId peer) throws ReplicationException, InterruptedException {
        steps.run(
                "remove voter " + name(memberId),
                done -> node.removePeer(peer, done),
                () -> !node.listPeers().contains(peer));
    }

    private void requireNotLeaving(long memberId) throws ReplicationException {
        if (membership.registry().find(memberId) == null) {
            throw refused("the cluster has no member " + MemberIds.text(memberId));
        }
        if (membership.registry().state(memberId).compareTo(MembershipState.LEAVING) >= 0) {
            throw refused("member " + name(memberId) + " is being removed or has been removed");
        }
    }

    private void recordState(long memberId, MembershipState state) throws ReplicationException, InterruptedException {
        if (membership.registry().state(memberId).compareTo(state) < 0) {
            steps.append(
                    "mark member " + name(memberId) + " as " + state,
                    membership.registry().entryOf(memberId, state));
        }
    }

    private String name(long memberId) {
        return membership.registry().member(memberId, false).name();
    }

    private static ReplicationException refused(String message) {
        return new ReplicationException(Kind.MEMBERSHIP, message);
    }
}
