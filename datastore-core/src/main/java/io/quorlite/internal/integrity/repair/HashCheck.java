package io.quorlite.internal.integrity.repair;

import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.integrity.HashComparison;
import io.quorlite.internal.integrity.HashTrail;
import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.internal.integrity.Hashes;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.support.Loggers;
import io.quorlite.replication.Member;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Detects diverged replicas. Each follower periodically sends its hashes to the leader, which responds whether that
 * follower has diverged. If members differ and no majority shows which one is wrong, the leader raises the CORRUPT
 * alarm, which blocks all changes until the difference is resolved. {@link io.quorlite.internal.integrity} has the
 * rules. Thread-safe; no method blocks.
 */
public final class HashCheck {
    public static final long TICK_MILLIS = 5_000;

    /**
     * The number of consecutive checks in which members' hashes must differ before the leader acts. A brief difference
     * is normal while members load a backup in an online restore.
     */
    static final int CONFIRMING_CHECKS = 3;

    private static final Logger log = Loggers.getLogger(HashCheck.class);

    private final Replication replication;
    private final MemberAlarms alarms;
    private final HashTrail trail;
    private final Runnable outvoted;
    private final TreeMap<Long, Hashes> reportedHashes =
            new TreeMap<>(); // hashes received as leader, by member id; guarded by itself
    private volatile int differingChecks; // consecutive checks that found a difference; written by the timer

    /**
     * Creates the periodic divergence check.
     *
     * @param trail the hashes of this member's data after recently applied entries
     * @param outvoted runs when this member is known to have diverged, and not again until its database is replaced;
     *     must not block
     */
    HashCheck(Replication replication, MemberAlarms alarms, HashTrail trail, Runnable outvoted) {
        this.replication = replication;
        this.alarms = alarms;
        this.trail = trail;
        this.outvoted = outvoted;
    }

    /**
     * Runs one divergence check: a follower sends its hashes to the leader, and the leader compares all hashes. Call it
     * every {@link #TICK_MILLIS}.
     */
    public void tick() {
        if (replication.status().isLeader()) {
            checkAsLeader();
            return;
        }
        differingChecks = 0;
        synchronized (reportedHashes) {
            reportedHashes.clear(); // the hashes may be stale by the time this member leads again
        }
        // read before the request, so that the response is ignored if the database is replaced meanwhile
        long generation = trail.generation();
        var unused = reportToLeader().thenAccept(response -> handleResponse(response, generation));
    }

    private void handleResponse(HashRequest.Response response, long generation) {
        if (!response.outvoted()) {
            if (response.matchingMembers().contains(replication.status().memberId())) {
                trail.compared(generation, response.matchingMembers());
            }
        } else if (trail.markDiverged(generation)) {
            outvoted.run();
        }
    }

    /** Sends this member's hashes to the leader and completes with its verdict. Fails if there is no leader. */
    CompletableFuture<HashRequest.Response> reportToLeader() {
        long self = replication.status().memberId();
        return replication
                .askLeader(new HashRequest(self, trail.hashes()).encode())
                .thenApply(HashRequest.Response::decode);
    }

    /** Handles a follower's hash report on the leader and returns the encoded response. */
    public byte[] handleReport(HashRequest request) {
        if (!replication.status().isLeader()) {
            return HashRequest.notLeader();
        }
        synchronized (reportedHashes) {
            reportedHashes.put(request.memberId(), request.hashes());
        }
        return judge(request.memberId(), comparison()).encode();
    }

    /**
     * Returns whether the leader's data matches the other members', judged from the hashes that this member collected
     * as leader. The result is always {@code DIFFERENT} in two cases: a CORRUPT alarm for differing hashes is active,
     * or this member is known to have diverged.
     */
    public HashVerdict verdict() {
        return verdict(comparison());
    }

    private HashVerdict verdict(HashComparison now) {
        return trail.isDiverged() || !alarms.differences().isEmpty()
                ? HashVerdict.DIFFERENT
                : now.verdict(alarms.corruptMembers());
    }

    private HashRequest.Response judge(long member, HashComparison now) {
        boolean diverged =
                differingChecks >= CONFIRMING_CHECKS && now.diverged().containsKey(member);
        return new HashRequest.Response(verdict(now), diverged, now.membersWithEqualContent());
    }

    private HashComparison comparison() {
        Set<Long> voters = new TreeSet<>();
        Set<Long> members = new TreeSet<>();
        for (Member each : replication.members()) {
            members.add(each.id());
            if (!each.learner()) {
                voters.add(each.id());
            }
        }
        long self = replication.status().memberId();
        synchronized (reportedHashes) {
            reportedHashes.put(self, trail.hashes());
            reportedHashes.keySet().retainAll(members);
            return new HashComparison(self, reportedHashes, voters);
        }
    }

    private void checkAsLeader() {
        long generation = trail.generation();
        HashComparison now = comparison();
        SortedMap<Long, Long> diverged = now.diverged();
        SortedMap<Long, Long> different = now.undecided();
        int seen = different.isEmpty() && diverged.isEmpty() ? 0 : differingChecks + 1;
        differingChecks = seen;
        if (seen == CONFIRMING_CHECKS) {
            diverged.forEach((member, logIndex) -> log.error(
                    "{} has diverged from the majority of members at or before log index {}: it will stop"
                            + " serving and be rebuilt from the leader's snapshot",
                    name(member),
                    logIndex));
        }
        if (seen >= CONFIRMING_CHECKS) {
            raise(different, now);
        }
        clearResolvedAlarms(different, now);
        handleResponse(judge(now.leader(), now), generation);
    }

    private void raise(SortedMap<Long, Long> different, HashComparison now) {
        SortedMap<Long, Long> raised = alarms.differences();
        different.forEach((member, logIndex) -> {
            if (!raised.containsKey(member)) {
                raise(member, logIndex, now);
            }
        });
    }

    private void clearResolvedAlarms(SortedMap<Long, Long> different, HashComparison now) {
        SortedMap<Long, Long> raised = alarms.differences();
        boolean othersNamed = !different.isEmpty() && raised.keySet().containsAll(different.keySet());
        raised.forEach((member, logIndex) -> {
            boolean another = othersNamed && !different.containsKey(member) && now.isMajorityWith(member, logIndex);
            if (another || now.isSettledBeyond(logIndex)) {
                log.info(
                        "clearing the CORRUPT alarm of {}: its data matches the majority, or the diverged member"
                                + " has been identified",
                        name(member));
                var unused = alarms.clearDifference(member);
            }
        });
    }

    private void raise(long member, long logIndex, HashComparison now) {
        log.error(
                "{} has diverged from another member at or before log index {}, and {} of {} voters match"
                        + " its data: all writes are rejected. Start all members, then remove the diverged member"
                        + " and let it join again. The diverged member is most likely the one whose data matches no"
                        + " other member's, unless the others received their data from each other in a snapshot",
                name(member),
                logIndex,
                now.agreeingVoters(member, logIndex),
                now.voters().size());
        var unused = alarms.raiseDifference(member, logIndex);
    }

    private String name(long id) {
        return replication.members().stream()
                .filter(member -> member.id() == id)
                .map(member -> member.name() + " (" + MemberIdentity.hex(id) + ")")
                .findFirst()
                .orElse(MemberIdentity.hex(id));
    }
}
