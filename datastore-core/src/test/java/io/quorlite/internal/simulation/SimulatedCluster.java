package io.quorlite.internal.simulation;

import io.quorlite.datastore.CommittedLog;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated members, their shared log, and elections. As in Raft, a voter that can reach a quorum is elected some
 * time after the leader becomes unreachable. The old leader may still believe that it leads.
 */
final class SimulatedCluster {
    private final Simulation simulation;
    private final SimulationMutant mutant;
    private final boolean keepsRoles;
    private final List<Member> initialMembers;
    private final MemoryGroup group;
    private final @Nullable MapStores maps;
    private final PowerLossStores databases = new PowerLossStores(); // used if members store their state in SQLite
    private final Store.Factory stores;
    private final TreeMap<Long, SimulatedMember> members = new TreeMap<>();
    private final CommittedLog committed;
    private final List<String> breaches = new ArrayList<>();
    private long leader;
    private boolean electing;

    /**
     * Creates the cluster.
     *
     * @param sqlite whether members store their state in SQLite, which is slower, instead of in maps
     */
    SimulatedCluster(Simulation simulation, SimulationMutant mutant, Path root, boolean sqlite) {
        this.simulation = simulation;
        this.mutant = mutant;
        this.keepsRoles = simulation.chance(0.3);
        int count = keepsRoles ? 5 : 3;
        this.initialMembers = LongStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), id > 3))
                .toList();
        this.group = new MemoryGroup(initialMembers);
        this.maps = sqlite ? null : new MapStores(mutant::store);
        this.stores = maps == null ? databases : maps;
        this.committed = new CommittedLog(this::breach);
        for (Member each : initialMembers) {
            members.put(each.id(), new SimulatedMember(this, each, root.resolve(each.name())));
        }
    }

    Simulation simulation() {
        return simulation;
    }

    SimulationMutant mutant() {
        return mutant;
    }

    boolean keepsRoles() {
        return keepsRoles;
    }

    List<Member> initialMembers() {
        return initialMembers;
    }

    MemoryGroup group() {
        return group;
    }

    Store.Factory stores() {
        return stores;
    }

    CommittedLog committed() {
        return committed;
    }

    Collection<SimulatedMember> members() {
        return members.values();
    }

    List<SimulatedMember> running() {
        return members.values().stream().filter(SimulatedMember::isRunning).toList();
    }

    @Nullable SimulatedMember runningMember(long id) {
        SimulatedMember found = members.get(id);
        return found != null && found.isRunning() ? found : null;
    }

    void breach(String what) {
        simulation.trace(() -> "BREACH " + what);
        breaches.add(what);
    }

    List<String> breaches() {
        return breaches;
    }

    void start(SimulatedMember member) {
        try {
            member.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (leader == 0) { // the in-memory log makes the first member leader, but here an election needs a quorum
            group.depose();
            electSoon();
        }
    }

    /** Handles the closing of a member's log. If the member was the leader, an election follows. */
    void leaves(long memberId) {
        if (leader == memberId) {
            group.depose();
            leader = 0;
            electSoon();
        }
    }

    void powerLost(String member, Path database) {
        if (maps != null) {
            long index = maps.losePower(database, simulation.random());
            simulation.trace(() -> member + " keeps " + index);
            return;
        }
        try {
            databases.losePower(database, simulation.random());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean connected(long a, long b) {
        SimulatedMember from = runningMember(a);
        SimulatedMember to = runningMember(b);
        return from != null && to != null && (a == b || !from.isCutOff() && !to.isCutOff());
    }

    /** Returns whether {@code memberId} can reach a quorum of voters. */
    boolean hasQuorum(long memberId) {
        SimulatedMember self = runningMember(memberId);
        if (self == null || self.isCutOff()) {
            return false;
        }
        List<Member> voters = voters();
        long hearing = voters.stream()
                .filter(voter -> voter.id() == memberId || present(voter.id()))
                .count();
        return hearing > voters.size() / 2;
    }

    private boolean present(long memberId) {
        SimulatedMember found = members.get(memberId);
        return found != null && found.isReachable();
    }

    private List<Member> voters() {
        return group.members().stream().filter(member -> !member.learner()).toList();
    }

    boolean isActualLeader(long memberId, long term) {
        return leader == memberId && group.term() == term && runningMember(memberId) != null;
    }

    /** Returns a random voter other than {@code notThis} that can reach a quorum, or 0 if there is none. */
    long electable(long notThis) {
        List<Long> candidates = voters().stream()
                .map(Member::id)
                .filter(id -> id != notThis && present(id) && hasQuorum(id))
                .toList();
        return candidates.isEmpty() ? 0 : simulation.pick(candidates);
    }

    /** Schedules an election, in case the leader has become unreachable. */
    void electSoon() {
        if (!electing) {
            electing = true;
            simulation.after(simulation.between(300, 1_500) * Simulation.MILLI, this::elect);
        }
    }

    private void elect() {
        electing = false;
        if (!breaches.isEmpty()) { // stop after a violation: a member that shut itself down cannot be elected
            return;
        }
        boolean unheard = !present(leader) || voters().stream().noneMatch(voter -> voter.id() == leader);
        if (leader != 0 && !unheard && simulation.chance(0.9)) {
            return; // the leader is reachable again
        }
        long next = electable(0);
        if (next == 0) {
            electSoon();
            return;
        }
        leader = next;
        group.elect(next);
        simulation.trace(() -> "elected n" + next + " term " + group.term());
    }

    void elected(long memberId) {
        leader = memberId;
    }

    boolean hasLeader() {
        return leader != 0 && present(leader);
    }

    List<MemberProgress> progress(long self) {
        long last = group.lastIndex();
        return group.members().stream()
                .map(each -> {
                    SimulatedMember found = members.get(each.id());
                    long quiet = found == null ? Long.MAX_VALUE : found.quietNanos() / Simulation.MILLI;
                    return new MemberProgress(each.id(), last, each.id() == self ? 0 : quiet, false);
                })
                .toList();
    }

    /** Returns the running member with the highest applied index, or null if none is running. */
    @Nullable SimulatedMember mostUpToDate() {
        return running().stream()
                .max(Comparator.comparingLong(member -> member.replica().appliedIndex()))
                .orElse(null);
    }
}
