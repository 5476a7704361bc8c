package io.quorlite.node.internal.cluster.replicas;

import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.cluster.replicas.ClusterListing.Listed;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * Keeps a running cluster's membership in line with the {@link Replicas}. While this member is the leader, it gives a
 * new ID to a replica that has an empty directory, and removes the members that the {@link ScaleDown} selects.
 */
public final class ReplicaKeeper implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(ReplicaKeeper.class);

    /** The time without a response after which a member counts as unreachable. */
    private static final long SILENT_MILLIS = 3_000;

    private static final long POLL_MILLIS = 1_000;
    private static final long QUORUM_POLL_MILLIS = 50;
    private static final int QUORUM_POLLS_PER_CHECK = 200;

    private final Replicas replicas;
    private final MemberStore store;
    private final ReplicaPeers peers;
    private final Admit admit;
    private final ScaleDown scaleDown = new ScaleDown();
    private volatile String scaledBelowQuorum = "";
    private final ReentrantLock changing = new ReentrantLock();
    private final Thread thread = DaemonThreads.create("replicas", this::run);

    private ReplicaKeeper(Replicas replicas, MemberStore store, ReplicaPeers peers, Admit admit) {
        this.replicas = replicas;
        this.store = store;
        this.peers = peers;
        this.admit = admit;
    }

    /** Admits a replica whose address is free. Called on the leader; may block. */
    public interface Admit {
        JoinResponse replica(String name, PeerAddress address) throws InterruptedException;
    }

    public static ReplicaKeeper start(Replicas replicas, MemberStore store, ReplicaPeers peers, Admit admit) {
        ReplicaKeeper keeper = new ReplicaKeeper(replicas, store, peers, admit);
        keeper.thread.start();
        return keeper;
    }

    /**
     * Blocks until a majority of the declared members are voters. A new cluster begins with one voter, and must not
     * acknowledge writes that only one volume has.
     *
     * @param votersMax the largest number of members that the cluster promotes
     * @throws AgentException if the cluster has dropped this member meanwhile
     */
    public void awaitMajority(int votersMax) throws IOException, InterruptedException {
        for (int poll = 1;
                voters() <= Math.min(replicas.count(), votersMax) / 2
                        && !store.terminated().isDone();
                poll++) {
            if (poll % QUORUM_POLLS_PER_CHECK == 0) {
                LOG.info(
                        "not serving clients yet: {} of the {} declared members are voters",
                        voters(),
                        replicas.count());
                if (replicas.isDropped(store.status().clusterId(), ownId(), peers)) {
                    throw new AgentException(
                            ErrorKind.CONFLICT,
                            "the cluster no longer expects this member; it joins again at its next start");
                }
            }
            TimeUnit.MILLISECONDS.sleep(QUORUM_POLL_MILLIS);
        }
    }

    private long voters() {
        return store.members().stream().filter(member -> !member.learner()).count();
    }

    /** Handles the request of a replica without data. */
    public JoinResponse join(String ordinal) throws InterruptedException {
        if (!ordinal.matches("[0-" + (Replicas.MAX - 1) + "]")) {
            return JoinResponse.refused("the ordinal must be less than " + Replicas.MAX);
        }
        if (!changing.tryLock()) {
            return JoinResponse.refused("busy with another membership change");
        }
        try {
            return replace(Integer.parseInt(ordinal));
        } catch (AgentException e) {
            return JoinResponse.refused(String.valueOf(e.getMessage()));
        } finally {
            changing.unlock();
        }
    }

    /**
     * Removes any member that has this replica's address, even a member that has never started, and adds a new member
     * at that address. Refuses if the old member still responds.
     */
    private JoinResponse replace(int ordinal) throws InterruptedException {
        ReplicationStatus status = store.status().replication();
        if (status.leaderId() != 0 && !status.isLeader()) {
            return JoinResponse.refused("not the leader");
        }
        ClusterListing listing = ClusterListing.of(store);
        if (!status.isLeader() || !listing.current()) {
            return JoinResponse.refused(
                    "has data, but no quorum; if a quorum of the volumes is lost, see docs/guides/helm.md");
        }
        PeerAddress address = replicas.address(ordinal);
        for (Listed old : listing.members()) {
            if (old.address().equals(address.toString())) {
                if (responds(old.id())) {
                    return JoinResponse.refused(
                            "the member " + Long.toHexString(old.id()) + " at " + address + " still responds");
                }
                remove(old, "it has returned with an empty directory");
            }
        }
        LOG.info("admitting {} as a new member", replicas.name(ordinal));
        return admit.replica(replicas.name(ordinal), address);
    }

    /**
     * Returns whether a member is reachable. Falls back to a status request, because a new leader has had no response
     * from any member yet.
     */
    private boolean responds(long memberId) {
        return isReachable(memberId)
                || store.membership()
                        .statusOf(memberId, NodeStatus.KIND)
                        .handle((status, failure) -> failure == null)
                        .join();
    }

    private boolean isReachable(long memberId) {
        return memberId == ownId()
                || store.membership().progress().stream()
                        .anyMatch(each -> each.memberId() == memberId && each.silentMillis() < SILENT_MILLIS);
    }

    private long ownId() {
        return store.recentReplication().memberId();
    }

    private void remove(Listed member, String reason) throws InterruptedException {
        require(store.memberOrders().remove(member.id()), "removing " + member.address());
        LOG.info("removed the member {} at {}, because {}", Long.toHexString(member.id()), member.address(), reason);
    }

    /** Waits for a membership change, and throws if it is rejected. */
    public static void require(CompletableFuture<MemberOutcome> change, String what) throws InterruptedException {
        MemberOutcome outcome = DatastoreWaits.awaitResult(change, what);
        if (outcome != MemberOutcome.DONE) {
            throw new AgentException(ErrorKind.CONFLICT, what + " was rejected as " + outcome);
        }
    }

    private void run() {
        String reported = "";
        try {
            while (!store.terminated().isDone()) {
                try {
                    removeSurplus();
                    reported = "";
                } catch (IOException | RuntimeException e) {
                    String problem = ErrorTranslator.describe(e);
                    if (!problem.equals(reported)) {
                        LOG.warn("cannot apply the declared number of replicas, and will retry: {}", problem);
                    }
                    reported = problem;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException closed) {
            LOG.debug("this member is stopping", closed);
        }
    }

    /** Returns the remedy if a scale-down has cost the quorum, or else an empty string. */
    public String scaledBelowQuorum() {
        return scaledBelowQuorum;
    }

    private void noteScaleDown(int count, Set<Long> surplus) {
        List<Member> voters =
                store.members().stream().filter(member -> !member.learner()).toList();
        long kept =
                voters.stream().filter(voter -> !surplus.contains(voter.id())).count();
        int former = IntStream.range(0, Replicas.MAX)
                        .filter(each -> voters.stream()
                                .anyMatch(voter -> voter.peerAddress().equals(replicas.address(each))))
                        .max()
                        .orElse(0)
                + 1;
        String problem = voters.isEmpty()
                        || kept > voters.size() / 2
                        || store.recentReplication().leaderId() != 0
                ? ""
                : "the replicas were scaled down to " + count + ", which leaves no quorum of the " + voters.size()
                        + " voters. Scale back up to " + former + " replicas, and keep their volumes.";
        if (!problem.isEmpty() && !problem.equals(scaledBelowQuorum)) {
            LOG.error("{}", problem);
        }
        scaledBelowQuorum = problem;
    }

    private void removeSurplus() throws IOException, InterruptedException {
        int count = replicas.count();
        List<String> beyond = IntStream.range(count, Replicas.MAX)
                .mapToObj(each -> replicas.address(each).toString())
                .toList();
        Map<Long, Listed> surplus = ClusterListing.known(store).stream()
                .filter(member -> beyond.contains(member.address()))
                .collect(Collectors.toMap(Listed::id, member -> member));
        noteScaleDown(count, surplus.keySet());
        boolean leads = store.recentReplication().isLeader();
        for (long id :
                scaleDown.due(count, surplus.keySet(), member -> leads && !isReachable(member), System.nanoTime())) {
            changing.lockInterruptibly();
            try {
                remove(Objects.requireNonNull(surplus.get(id)), "only " + count + " replicas are declared");
            } finally {
                changing.unlock();
            }
        }
    }

    @Override
    public void close() {

        thread.interrupt();
    }
}
