package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.transport.FaultyNetwork;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Runs a SOFAJRaft cluster in one process, on disks that lose unsynced writes and a network that drops, delays,
 * duplicates and reorders messages. The seed determines the faults and calls, but not thread scheduling, so a failing
 * seed usually but not always fails again.
 */
final class EngineSimulation implements AutoCloseable {
    private static final long SETTLE_MILLIS_MAX = 180_000;

    private final Random random;
    private final SimulationHistory record = new SimulationHistory();
    private final FaultyNetwork network;
    private final List<SimulatedEngine> members = new ArrayList<>();
    private final long[] startAtMillis;
    private final boolean grows;
    private int proposed;

    /** @param founders the number of initial members out of {@code count}; the others are added during the run */
    EngineSimulation(long seed, int count, int founders, Path directory, UnaryOperator<Disk> harm) throws IOException {
        grows = founders < count;
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        network = new FaultyNetwork(seed);
        startAtMillis = new long[count];
        List<Member> all = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            all.add(Trio.newMember(id));
        }
        for (Member each : all) {
            List<Member> initial = each.id() <= founders ? all.subList(0, founders) : List.of();
            Random timing = new Random(seed * 31 + each.id());
            members.add(
                    new SimulatedEngine(record, network, each, initial, directory.resolve(each.name()), harm, timing));
        }
    }

    SimulationHistory record() {
        return record;
    }

    List<String> run(long millis) throws InterruptedException {
        for (SimulatedEngine member : members) {
            member.start();
        }
        long began = System.nanoTime();
        long nextFault = 500;
        for (long now = 0; now < millis && record.violations().isEmpty(); now = elapsedMillis(began)) {
            SimulatedEngine caller = members.get(random.nextInt(members.size()));
            if (random.nextInt(4) == 0) {
                caller.read();
            } else {
                caller.propose("n" + caller.id() + "-" + ++proposed);
            }
            if (now >= nextFault) {
                fault(now);
                nextFault = now + 30 + random.nextInt(400);
            }
            revive(now);
            Thread.sleep(1 + random.nextInt(4)); // paces the calls; does not wait for a condition
        }
        settle();
        return record.violations();
    }

    private static long elapsedMillis(long beganNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    /** Completes the crash of members that have died, and restarts those whose downtime is over. */
    private void revive(long now) {
        for (int i = 0; i < members.size(); i++) {
            SimulatedEngine member = members.get(i);
            if (member.isDead()) {
                member.crash(random);
                startAtMillis[i] = now + random.nextInt(500);
            } else if (!member.isRunning() && now >= startAtMillis[i]) {
                member.start();
            }
        }
    }

    private void fault(long now) {
        int victim = random.nextInt(members.size());
        SimulatedEngine member = members.get(victim);
        if (grows) {
            change(members.get(random.nextInt(members.size())));
        }
        switch (random.nextInt(12)) {
            case 0, 1 -> member.losePowerIn(1 + random.nextInt(12));
            case 2 -> {
                for (int i = 0; i < members.size(); i++) { // a power failure on all members at once
                    members.get(i).crash(random);
                    startAtMillis[i] = now + random.nextInt(200);
                }
            }
            case 3 -> cutOff(member.id(), true, true);
            case 4 -> cutOff(member.id(), true, false);
            case 5 -> cutOff(member.id(), false, true);
            case 6 -> network.setFaultRate(random.nextDouble() * 0.3);
            case 7, 8 -> network.heal();
            case 9 -> change(member);
            case 10 -> member.failNextSync();
            default -> {
                if (member.isRunning()) {
                    var unused = random.nextBoolean()
                            ? member.raft().compactLog()
                            : member.raft().transferLeadership(0);
                }
            }
        }
    }

    private void cutOff(long id, boolean from, boolean to) {
        for (SimulatedEngine other : members) {
            if (other.id() != id && from) {
                network.cut(id, other.id());
            }
            if (other.id() != id && to) {
                network.cut(other.id(), id);
            }
        }
    }

    /** Makes the leader promote or demote {@code member}, or add it as a learner if it is not in the cluster yet. */
    private void change(SimulatedEngine member) {
        for (SimulatedEngine leader : members) {
            if (leader.isRunning() && leader.raft().status().isLeader()) {
                MemberChange change = leader.raft().members().stream()
                        .filter(each -> each.id() == member.id())
                        .findFirst()
                        .<MemberChange>map(each -> each.learner()
                                ? new MemberChange.Promote(member.id())
                                : new MemberChange.Demote(member.id()))
                        .orElseGet(() -> new MemberChange.AddLearner(member.self()));
                var unused = leader.raft().changeMember(change);
            }
        }
    }

    private void addRemainingMembers() {
        for (SimulatedEngine leader : members) {
            if (leader.isRunning() && leader.raft().status().isLeader()) {
                List<Member> group = leader.raft().members();
                members.stream()
                        .filter(member -> group.stream().noneMatch(each -> each.id() == member.id()))
                        .findFirst()
                        .ifPresent(this::change);
            }
        }
    }

    /** Removes all faults, waits for the members to converge, and checks their entries. */
    private void settle() throws InterruptedException {
        network.heal();
        for (SimulatedEngine member : members) {
            member.losePowerIn(Long.MAX_VALUE);
        }
        long began = System.nanoTime();
        while (!(settled() && staysSettled()) && record.violations().isEmpty()) {
            revive(Long.MAX_VALUE);
            addRemainingMembers();
            for (SimulatedEngine member : members) {
                member.propose("n" + member.id() + "-" + ++proposed);
            }
            if (elapsedMillis(began) > SETTLE_MILLIS_MAX) {
                record.violation(
                        "no agreement " + SETTLE_MILLIS_MAX + " ms after all was healed: " + describeMembers());
                break;
            }
            for (int look = 0; look < 40 && !settled(); look++) {
                Thread.sleep(25);
            }
        }
        for (SimulatedEngine member : members) {
            record.check(member.id(), member.state().entries());
        }
    }

    /** Describes each member's state for the failure message, because the failure may not be reproducible. */
    private String describeMembers() {
        return members.stream()
                .map(member -> member.isRunning()
                        ? member.raft().status() + ", applied " + member.state().index() + ", sees "
                                + member.raft().progress()
                        : "n" + member.id() + " does not run")
                .collect(Collectors.joining("; "));
    }

    /**
     * Returns whether the cluster stays converged for half a second. A last proposal could otherwise be acknowledged
     * during the final check.
     */
    private boolean staysSettled() throws InterruptedException {
        long index = members.get(0).state().index();
        for (int look = 0; look < 20; look++) {
            Thread.sleep(25);
            if (!settled() || members.get(0).state().index() != index) {
                return false;
            }
        }
        return true;
    }

    private boolean settled() {
        long index = members.get(0).state().index();
        return index > record.acknowledgedIndex() - 1
                && members.stream()
                        .allMatch(member -> member.isRunning()
                                && !member.isDead()
                                && member.state().index() == index)
                && members.stream()
                        .anyMatch(member -> member.raft().status().isLeader()
                                && member.raft().status().lastIndex() == index);
    }

    @Override
    public void close() {
        members.forEach(SimulatedEngine::stop);
        network.close();
    }
}
