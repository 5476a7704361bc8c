package io.quorlite.internal.raft.swarm;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One run of overlapping faults on the real engine, with tiny rings. The seed determines the cluster, the faults, their
 * strength and an operator's action, but not thread scheduling, so a failing seed usually but not always fails again.
 * Two of eight seeds begin with a {@link HarmfulStatement}.
 */
final class Swarm {
    private enum Fault {
        KILLED,
        STOPPED,
        ISOLATED,
        LOSSY_NETWORK,
        HUNG_LOG,
        FROZEN_FILE_SYSTEM,
        SLOW_DISK,
        FULL_DISK,
        PAUSED_APPLY,
        SLOW_APPLY,
        TIMED_OUT_TRANSFER
    }

    private enum Action {
        TRANSFER_TO_ANY,
        TRANSFER,
        COMPACT,
        DEMOTE,
        RESTART
    }

    private final long seed;
    private final long beganNanos = System.nanoTime();
    private final SplittableRandom random;
    private final FaultyCluster cluster;
    private final HarmfulStatement harmful;
    private final boolean killsLosePower;
    private final boolean allApplySlowly;
    private final List<String> story = new ArrayList<>();
    private final Set<FaultyMember> impaired = new HashSet<>();
    private final Set<FaultyMember> mustNotLead = new HashSet<>();
    private final Set<FaultyMember> isolated = new HashSet<>();
    private final Set<FaultyMember> stopped = new HashSet<>();
    private final Set<FaultyMember> maybeDemoted = new HashSet<>();
    private final Set<FaultyMember> hung = new HashSet<>();
    private CompletableFuture<?> action = CompletableFuture.completedFuture(null);

    Swarm(long seed, Path directory) throws IOException {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        int voters = oneOf(List.of(3, 3, 5));
        int ringSlots = oneOf(List.of(16, 32));
        int snapshotEntries = oneOf(List.of(40, 10_000));
        this.harmful = new HarmfulStatement(seed % 2 == 0 ? HarmfulStatement.Harm.HANGS : HarmfulStatement.Harm.KILLS);
        this.cluster = new FaultyCluster(
                directory,
                seed,
                voters,
                ringSlots,
                (name, config) -> harmful.install(
                        name,
                        config.requestTimeout(Duration.ofSeconds(2))
                                .logTailEntries(20)
                                .snapshotEntries(snapshotEntries)));
        SplittableRandom variants = new SplittableRandom(~seed); // separate, so that known seeds keep their faults
        this.killsLosePower = variants.nextBoolean();
        this.allApplySlowly = variants.nextInt(5) == 0;
        cluster.members.forEach(each -> each.revertsDatabase = killsLosePower);
        note("kills lose power: " + killsLosePower + ", all members apply slowly: " + allApplySlowly);
        note(voters + " voters, rings of " + ringSlots + ", a snapshot after " + snapshotEntries + " entries");
    }

    /** Returns a description of the faults, or throws if a verdict fails. */
    String run() throws Exception {
        try (cluster) {
            cluster.start();
            try (SwarmClients clients = new SwarmClients(cluster.members, random.split())) {
                try {
                    disturb();
                    recover(clients);
                } catch (AssertionError e) {
                    note("\n" + cluster.describe());
                    cluster.heal();
                    throw e;
                } finally {
                    harmful.disarm();
                    harmful.verify(); // a second victim explains any other failure
                }
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage() + " after " + story, e);
        }
        cluster.members.forEach(FaultyMember::assertStoppedCleanly);
        note("stopped");
        return story.toString();
    }

    /** Sends the harmful statement, whose client may still be retrying during the other faults. */
    private void sendHarmfulStatement() {
        cluster.awaitVersion();
        FaultyMember client = oneOf(cluster.others(cluster.awaitLeader(any -> true)));
        boolean later = random.nextBoolean();
        FaultyMember victim = harmful.send(cluster, client, later);
        note("a statement through " + client + (later ? " in a transaction " : " ") + harmful.harm + " " + victim);
        impaired.add(victim);
        if (harmful.harm == HarmfulStatement.Harm.KILLS) {
            stopped.add(victim);
            mustNotLead.add(victim);
        } else {
            hung.add(victim);
            note("transferred: " + FaultyMember.succeeds(victim.store().transferLeadership(0)));
        }
        if (seed % 16 < 8 && victim != client) {
            note("the statement failed with " + harmful.awaitOutcome());
        }
    }

    private void disturb() throws Exception {
        if (seed % 8 == 1 || seed % 8 == 2) {
            sendHarmfulStatement();
        }
        cluster.members.forEach(each -> each.entryMillis = allApplySlowly ? 100 : 0);
        int faults = random.nextInt(2, 4);
        int actionAfter = random.nextInt(faults);
        for (int i = 0; i < faults; i++) {
            inject(oneOf(List.of(Fault.values())), victim());
            TimeUnit.MILLISECONDS.sleep(oneOf(List.of(0, 300, 1_800, 2_600)));
            if (i == actionAfter) {
                act(oneOf(List.of(Action.values())), victim());
            }
        }
        int millis = oneOf(List.of(500, 1_800, 4_800, 7_000)); // around the thresholds of the stall detection
        note("held for " + millis + " ms");
        TimeUnit.MILLISECONDS.sleep(millis);
        cluster.members.forEach(each -> each.entryMillis = 0);
        if (random.nextInt(4) > 0) {
            awaitHealthyQuorum();
        }
    }

    /** Heals one member at a time until a quorum is healthy. That quorum must serve despite the remaining faults. */
    private void awaitHealthyQuorum() throws IOException {
        List<FaultyMember> voters = cluster.members.stream()
                .filter(each -> !maybeDemoted.contains(each))
                .toList();
        for (FaultyMember member : voters) {
            if (healthy(voters).size() <= cluster.members.size() / 2 && impaired.remove(member)) {
                note("healed " + member);
                endHang(member);
                member.heal();
                mustNotLead.remove(member);
                if (isolated.remove(member)) {
                    cluster.network.heal();
                    isolated.forEach(cluster::isolate);
                }
                if (stopped.remove(member)) {
                    restart(member);
                }
            }
        }
        note("held until the healthy quorum serves");
        cluster.awaitLeader(leader -> !mustNotLead.contains(leader));
        healthy(voters).forEach(FaultyMember::awaitWrite);
    }

    /** Ends a hung statement on a member that is healed or stopped. In this process, no stop could end it. */
    private void endHang(FaultyMember member) {
        if (hung.remove(member)) {
            harmful.disarm();
        }
    }

    private List<FaultyMember> healthy(List<FaultyMember> voters) {
        return voters.stream().filter(each -> !impaired.contains(each)).toList();
    }

    private void recover(SwarmClients clients) throws Exception {
        note("healed");
        harmful.disarm();
        cluster.heal();
        for (FaultyMember member : stopped) {
            restart(member);
        }
        Polling.await("the end of the operator's action", action::isDone);
        for (FaultyMember member : maybeDemoted) { // a learner rejects writes
            Polling.await(
                    "the promotion of " + member,
                    () -> FaultyMember.succeeds(cluster.awaitLeader(any -> true)
                            .store()
                            .membership()
                            .promote(member.id())));
        }
        cluster.members.forEach(clients::verify);
        Polling.await(
                "no impairment",
                () -> cluster.members.stream()
                        .allMatch(each -> each.store().impairments().isEmpty()));
    }

    private FaultyMember victim() {
        FaultyMember any = oneOf(cluster.members);
        return random.nextBoolean() ? any : cluster.findLeader().orElse(any);
    }

    private void inject(Fault fault, FaultyMember member) throws InterruptedException {
        int millis = oneOf(List.of(300, 900, 1_500, 1_900));
        note(fault + " on " + member + (member.raft().isLeader() ? " (leader)" : "") + " with strength " + millis);
        switch (fault) {
            case KILLED, STOPPED -> {
                if (fault == Fault.KILLED && killsLosePower) {
                    member.losePower();
                } else if (fault == Fault.KILLED) {
                    cluster.network.kill(member.id());
                }
                endHang(member);
                stopped.add(member);
                DaemonThreads.start("swarm-stop", member.store()::close);
            }
            case ISOLATED -> {
                isolated.add(member);
                cluster.isolate(member);
            }
            case LOSSY_NETWORK -> cluster.network.setFaultRate(millis / 100_000.0);
            case HUNG_LOG -> member.disk.shut();
            case FROZEN_FILE_SYSTEM -> {
                member.disk.shutWithVotes();
                member.pauseApply();
            }
            case SLOW_DISK -> member.disk.delaySyncs(millis);
            case FULL_DISK -> member.diskFull = true;
            case PAUSED_APPLY -> member.pauseApply();
            case SLOW_APPLY -> member.applyDelayMillis = millis;
            case TIMED_OUT_TRANSFER -> timeOutTransfer();
        }
        if (fault != Fault.LOSSY_NETWORK && fault != Fault.TIMED_OUT_TRANSFER) {
            impaired.add(member);
            if (fault == Fault.SLOW_DISK && millis < 1_500) {
                mustNotLead.remove(member); // this delay replaces any longer one
            } else if (fault != Fault.SLOW_APPLY) {
                mustNotLead.add(member);
            }
        }
    }

    /** Changes the leader under the earlier faults, and then requests a transfer to a follower whose log hangs. */
    private void timeOutTransfer() throws InterruptedException {
        cluster.findLeader()
                .ifPresent(first -> FaultyMember.succeeds(first.store().transferLeadership(0)));
        TimeUnit.SECONDS.sleep(1);

        FaultyMember leader = cluster.findLeader().orElse(cluster.members.get(0));
        for (FaultyMember target : cluster.others(leader)) {
            if (!impaired.contains(target)) {
                target.disk.shut();
                TimeUnit.MILLISECONDS.sleep(200);
                note("transferred: " + FaultyMember.succeeds(leader.store().transferLeadership(target.id())));
                target.disk.open();
                return;
            }
        }
    }

    private void act(Action chosen, FaultyMember member) throws IOException {
        FaultyMember any = oneOf(cluster.members);
        MemberStore leader = cluster.findLeader().orElse(member).store();
        note(chosen + " " + (chosen == Action.TRANSFER ? any : member));
        switch (chosen) {
            case TRANSFER_TO_ANY -> action = leader.transferLeadership(0);
            case TRANSFER -> action = leader.transferLeadership(any.id());
            case COMPACT -> action = DatastoreAccess.node(member.store()).log().compact();
            case DEMOTE -> {
                maybeDemoted.add(member);
                action = leader.memberOrders().demote(member.id(), false);
            }
            case RESTART -> {
                if (!impaired.contains(member)) {
                    restart(member);
                }
            }
        }
    }

    private void restart(FaultyMember member) throws IOException {
        note("restarted " + member + " without " + member.restart() + " unsynced log writes");
    }

    private void note(String event) {
        story.add(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) + " s: " + event);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
