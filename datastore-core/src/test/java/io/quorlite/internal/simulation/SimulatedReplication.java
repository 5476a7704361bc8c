package io.quorlite.internal.simulation;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.ProposalListener;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.ReplicationStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A simulated member's access to the in-memory log, through a network with delays, losses and partitions. The member's
 * knowledge of the leader may be stale. The contract of {@link Replication} always holds: a proposal enters the log at
 * most once, only in the term in which it was made, and never after being reported as rejected.
 */
class SimulatedReplication implements Replication {
    private static final long RETRY_NANOS = 50 * Simulation.MILLI;
    private static final double ANSWER_LOST = 0.02;
    private static final double REQUEST_LOST = 0.02;

    private static final ProposalListener IGNORING_LISTENER = new ProposalListener() {
        @Override
        public void sent(long term) {}

        @Override
        public void refused(ReplicationException reason) {
            throw new AssertionError("refused after all was checked", reason);
        }

        @Override
        public void unknown(ReplicationException reason) {}
    };

    private final SimulatedMember member;
    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final MemoryReplication inner;
    private long knownLeader;
    private long knownTerm;
    private boolean closed;

    SimulatedReplication(SimulatedMember member, SimulatedCluster cluster, MemoryReplication inner) {
        this.member = member;
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.inner = inner;
    }

    void knows(long leaderId, long term) {
        knownLeader = leaderId;
        knownTerm = term;
    }

    private boolean leads(long term) {
        return !closed && knownLeader == member.id() && knownTerm == term;
    }

    @Override
    public void start(Replica replica) {
        inner.start(member.wrapped(replica));
    }

    @Override
    public void propose(byte[] entry, ProposalListener listener) {
        long term = knownTerm;
        long leader = knownLeader;
        if (closed) {
            listener.refused(stopped());
            return;
        }
        if (leader == 0) {
            listener.refused(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
            return;
        }
        if (leader != member.id() && !cluster.connected(member.id(), leader) && simulation.chance(0.5)) {
            listener.refused(new ReplicationException(Kind.NO_LEADER, "not connected")); // the request was never sent
            return;
        }
        listener.sent(term);
        boolean local = leader == member.id();
        simulation.after(local ? fsync() : latency(), () -> arrive(entry, listener, term, leader));
    }

    private void arrive(byte[] entry, ProposalListener listener, long term, long leader) {
        boolean local = leader == member.id();
        if (!local && (!cluster.connected(member.id(), leader) || simulation.chance(REQUEST_LOST))) {
            lost(listener);
            return;
        }
        SimulatedMember leading = cluster.runningMember(leader);
        if (leading == null || !leading.replication().leads(term)) {
            answer(local, listener, () -> listener.refused(notLeader(term)));
            return;
        }
        replicate(entry, listener, term, leading, local);
    }

    /**
     * Replicates an entry from a member that believes it is the leader. The entry commits only if that is true and a
     * quorum is reachable.
     */
    private void replicate(byte[] entry, ProposalListener listener, long term, SimulatedMember leading, boolean local) {
        simulation.after(fsync(), () -> {
            if (!cluster.isActualLeader(leading.id(), term)) {
                answer(local, listener, () -> listener.unknown(leaderChanged()));
            } else if (!cluster.hasQuorum(leading.id())) {
                simulation.after(RETRY_NANOS, () -> replicate(entry, listener, term, leading, local));
            } else {
                leading.replication().inner.propose(entry, IGNORING_LISTENER);
                cluster.committed().appended(cluster.group().lastIndex(), simulation.nowNanos());
                if (!local && simulation.chance(ANSWER_LOST)) {
                    lost(listener);
                }
            }
        });
    }

    private void answer(boolean local, ProposalListener listener, Runnable answer) {
        if (local) {
            answer.run();
        } else if (simulation.chance(ANSWER_LOST)) {
            lost(listener);
        } else {
            simulation.after(latency(), answer);
        }
    }

    /** Simulates a lost request or response. The caller notices through a closed connection or a timeout. */
    private void lost(ProposalListener listener) {
        long nanos = simulation.chance(0.5) ? latency() : simulation.between(Simulation.MILLI, 5 * Simulation.SECOND);
        simulation.after(nanos, () -> reportLost(listener, new ReplicationException(Kind.TIMEOUT, "no answer")));
    }

    void reportLost(ProposalListener listener, ReplicationException reason) {
        listener.unknown(reason);
    }

    @Override
    public CompletableFuture<Long> readBarrier() {
        return requestFromLeader((leading, term) -> {
            long index = cluster.isActualLeader(leading.id(), term)
                    ? cluster.group().lastIndex()
                    : leading.replica().appliedIndex();
            CompletableFuture<Long> confirmed = new CompletableFuture<>();
            simulation.after(latency() + latency(), () -> {
                if (!cluster.isActualLeader(leading.id(), term) || !cluster.hasQuorum(leading.id())) {
                    confirmed.completeExceptionally(leaderChanged());
                } else {
                    confirmed.complete(index);
                }
            });
            return confirmed;
        });
    }

    @Override
    public CompletableFuture<byte[]> askLeader(byte[] question) {
        return requestFromLeader((leading, term) -> leading.replica().answer(question));
    }

    /** A request that a member handles as the leader of a term, for itself or for a follower. */
    private interface LeaderRequest<T> {
        CompletableFuture<T> answer(SimulatedMember leading, long term);
    }

    private <T> CompletableFuture<T> requestFromLeader(LeaderRequest<T> question) {
        if (closed) {
            return CompletableFuture.failedFuture(stopped());
        }
        if (knownLeader == 0) {
            return CompletableFuture.failedFuture(new ReplicationException(Kind.NO_LEADER, "no leader is known"));
        }
        long term = knownTerm;
        long leader = knownLeader;
        boolean local = leader == member.id();
        CompletableFuture<T> result = new CompletableFuture<>();
        simulation.after(local ? 0 : latency(), () -> ask(question, leader, term, result));
        return result;
    }

    private <T> void ask(LeaderRequest<T> question, long leader, long term, CompletableFuture<T> result) {
        SimulatedMember leading = cluster.runningMember(leader);
        if (leading == null || leader != member.id() && !cluster.connected(member.id(), leader)) {
            simulation.after(
                    simulation.between(Simulation.MILLI, Simulation.SECOND),
                    () -> result.completeExceptionally(new ReplicationException(Kind.TIMEOUT, "no answer")));
            return;
        }
        if (leading.isPaused()) {
            simulation.after(RETRY_NANOS, () -> ask(question, leader, term, result));
            return;
        }
        CompletableFuture<T> answer = leading.replication().leads(term)
                ? question.answer(leading, term)
                : CompletableFuture.failedFuture(notLeader(term));
        answer.whenComplete((value, failure) -> simulation.after(leader == member.id() ? 0 : latency(), () -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        }));
    }

    @Override
    public ReplicationStatus status() {
        ReplicationStatus.Role role = closed
                ? ReplicationStatus.Role.STOPPED
                : knownLeader == member.id() ? ReplicationStatus.Role.LEADER : ReplicationStatus.Role.FOLLOWER;
        long last = cluster.group().lastIndex();
        return new ReplicationStatus(member.id(), role, knownTerm, knownLeader, last, last);
    }

    @Override
    public List<Member> members() {
        return inner.members();
    }

    @Override
    public List<MemberProgress> progress() {
        return closed || knownLeader != member.id() ? List.of() : cluster.progress(member.id());
    }

    @Override
    public boolean announce() {
        return true;
    }

    @Override
    public CompletableFuture<Void> compactLog() {
        return inner.compactLog();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long memberId) {
        return later(() -> {
            long target = memberId == 0 ? cluster.electable(member.id()) : memberId;
            if (target == 0 || !cluster.connected(member.id(), target) || !cluster.hasQuorum(target)) {
                return CompletableFuture.failedFuture(new ReplicationException(Kind.TIMEOUT, "nobody took it"));
            }
            cluster.elected(target);
            return inner.transferLeadership(target);
        });
    }

    @Override
    public CompletableFuture<Void> changeMember(MemberChange change) {
        return later(() -> {
            simulation.trace(() -> member.name() + " changes members: " + change);
            return inner.changeMember(change);
        });
    }

    private CompletableFuture<Void> later(Supplier<CompletableFuture<Void>> action) {
        long term = knownTerm;
        CompletableFuture<Void> result = new CompletableFuture<>();
        simulation.after(latency() + fsync(), () -> {
            CompletableFuture<Void> done = cluster.isActualLeader(member.id(), term) && cluster.hasQuorum(member.id())
                    ? action.get()
                    : CompletableFuture.failedFuture(leaderChanged());
            done.whenComplete((value, failure) -> simulation.after(latency(), () -> {
                if (failure == null) {
                    result.complete(value);
                } else {
                    result.completeExceptionally(failure);
                }
            }));
        });
        return result;
    }

    @Override
    public int entryBytesMax() {
        return inner.entryBytesMax();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            cluster.leaves(member.id());
            inner.close();
        }
    }

    private long latency() {
        return simulation.chance(0.02)
                ? simulation.between(Simulation.MILLI, 400 * Simulation.MILLI)
                : simulation.between(50_000, 3 * Simulation.MILLI);
    }

    private long fsync() {
        return simulation.between(100_000, 2 * Simulation.MILLI);
    }

    private static ReplicationException stopped() {
        return new ReplicationException(Kind.STOPPED, "not running");
    }

    private static ReplicationException notLeader(long term) {
        return new ReplicationException(Kind.NOT_LEADER, "not the leader of term " + term);
    }

    private static ReplicationException leaderChanged() {
        return new ReplicationException(Kind.LEADER_CHANGED, "the leader changed");
    }
}
