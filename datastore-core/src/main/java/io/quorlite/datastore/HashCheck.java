package io.quorlite.datastore;

import io.quorlite.directory.MemberIdentity;
import io.quorlite.integrity.Comparison;
import io.quorlite.integrity.HashTrail;
import io.quorlite.integrity.Hashes;
import io.quorlite.integrity.Verdict;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterVersion;
import io.quorlite.replication.Member;
import io.quorlite.replication.Replication;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the members' data: each tells the leader its hashes every now and then, and is answered whether it is wrong. Where
 * two differ and nobody can say who is, the leader raises the alarm CORRUPT, and nothing is changed any more until that is
 * settled. The rules are those of {@link io.quorlite.integrity}. Thread-safe; nothing blocks.
 */
final class HashCheck {
    static final long TICK_MILLIS = 5_000;

    /** A difference has to last for so many looks: a member may be in the midst of loading a backup. */
    static final int LOOKS = 3;

    private static final Logger log = LoggerFactory.getLogger(HashCheck.class);

    private final Replication replication;
    private final ClusterVersion version;
    private final Alarms alarms;
    private final HashTrail trail;
    private final Runnable outvoted;
    private final TreeMap<Long, Hashes> told = new TreeMap<>(); // by member, since this one leads; guarded by itself
    private volatile int looks; // in a row that saw a difference; written by the timer

    /**
     * @param trail of what this member has applied
     * @param outvoted runs when this member's data is known to be wrong, once for each database; must not block
     */
    HashCheck(Replication replication, ClusterVersion version, Alarms alarms, HashTrail trail, Runnable outvoted) {
        this.replication = replication;
        this.version = version;
        this.alarms = alarms;
        this.trail = trail;
        this.outvoted = outvoted;
    }

    /** Every {@link #TICK_MILLIS}. Members of version 0.1 do not know the question. */
    void tick() {
        if (!version.isAtLeast(0, 2)) {
            return;
        }
        if (replication.status().isLeader()) {
            look();
            return;
        }
        looks = 0;
        synchronized (told) {
            told.clear(); // members may have other data when this one leads again
        }
        long life = trail.life(); // before asking: the answer is about the data of now
        var unused = ask().thenAccept(answer -> heed(answer, life));
    }

    private void heed(HashQuestion.Answer answer, long life) {
        if (!answer.outvoted()) {
            if (answer.same().contains(replication.status().memberId())) {
                trail.compared(life, answer.same());
            }
        } else if (trail.silence(life)) {
            outvoted.run();
        }
    }

    /** Completes with what the leader says; fails where there is none. */
    CompletableFuture<HashQuestion.Answer> ask() {
        long self = replication.status().memberId();
        return replication
                .askLeader(new HashQuestion(self, trail.hashes()).encode())
                .thenApply(HashQuestion.Answer::decode);
    }

    /** As the leader. */
    byte[] answer(HashQuestion question) {
        if (!replication.status().isLeader()) {
            return HashQuestion.notLeading();
        }
        synchronized (told) {
            told.put(question.memberId(), question.hashes());
        }
        return judge(question.memberId(), comparison()).encode();
    }

    /**
     * On this member's data, as far as it leads. A difference that was found stays one for who leads next; and wrong data, which
     * is compared with nobody's any more, stays wrong.
     */
    Verdict verdict() {
        return verdict(comparison());
    }

    private Verdict verdict(Comparison now) {
        return trail.isSilent() || !alarms.differences().isEmpty()
                ? Verdict.DIFFERENT
                : now.verdict(alarms.corruptMembers());
    }

    private HashQuestion.Answer judge(long member, Comparison now) {
        boolean wrong = looks >= LOOKS && now.outvoted().containsKey(member);
        return new HashQuestion.Answer(verdict(now), wrong, now.same());
    }

    private Comparison comparison() {
        Set<Long> voters = new TreeSet<>();
        Set<Long> members = new TreeSet<>();
        for (Member each : replication.members()) {
            members.add(each.id());
            if (!each.learner()) {
                voters.add(each.id());
            }
        }
        long self = replication.status().memberId();
        synchronized (told) {
            told.put(self, trail.hashes());
            told.keySet().retainAll(members);
            return new Comparison(self, told, voters);
        }
    }

    private void look() {
        long life = trail.life();
        Comparison now = comparison();
        SortedMap<Long, Long> wrong = now.outvoted();
        SortedMap<Long, Long> different = now.different();
        int seen = different.isEmpty() && wrong.isEmpty() ? 0 : looks + 1;
        looks = seen;
        if (seen == LOOKS) {
            wrong.forEach((member, place) -> log.error(
                    "{} has applied something else than most members, at entry {} or before: it is to stop to serve, and to"
                            + " be given their data",
                    name(member),
                    place));
        }
        if (seen >= LOOKS) {
            raise(different, now);
        }
        endAlarms(different, now);
        heed(judge(now.leader(), now), life);
    }

    private void raise(SortedMap<Long, Long> different, Comparison now) {
        SortedMap<Long, Long> raised = alarms.differences();
        different.forEach((member, place) -> {
            if (!raised.containsKey(member)) {
                raise(member, place, now);
            }
        });
    }

    private void endAlarms(SortedMap<Long, Long> different, Comparison now) {
        SortedMap<Long, Long> raised = alarms.differences();
        boolean othersNamed = !different.isEmpty() && raised.keySet().containsAll(different.keySet());
        raised.forEach((member, place) -> {
            boolean another = othersNamed && !different.containsKey(member) && now.isMajorityWith(member, place);
            if (another || now.isSettledBeyond(place)) {
                log.info(
                        "the alarm CORRUPT of {} ends: most members have the same as it, or it is known who is wrong",
                        name(member));
                var unused = alarms.clearDifference(member);
            }
        });
    }

    private void raise(long member, long place, Comparison now) {
        log.error(
                "{} has applied something else than another member, at entry {} or before, where {} of {} voters have"
                        + " the same as it: nothing is changed any more. Start all members, then remove the one that is"
                        + " wrong and have it join anew. Most likely it stands alone; not if the others were sent their"
                        + " data by one another",
                name(member),
                place,
                now.alike(member, place),
                now.voters().size());
        var unused = alarms.raiseDifference(member, place);
    }

    private String name(long id) {
        return replication.members().stream()
                .filter(member -> member.id() == id)
                .map(member -> member.name() + " (" + MemberIdentity.hex(id) + ")")
                .findFirst()
                .orElse(MemberIdentity.hex(id));
    }
}
