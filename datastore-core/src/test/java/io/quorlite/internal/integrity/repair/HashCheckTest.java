package io.quorlite.internal.integrity.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.internal.integrity.HashTrail;
import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.internal.membership.IdleReplica;
import io.quorlite.internal.membership.MapRecords;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.members.Alarm;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the hash check with three voters and a learner that share their system records. The first voter is the leader.
 */
class HashCheckTest {
    private static final Alarm THIRD = new Alarm(3, Alarm.Type.CORRUPT);

    private final MapRecords records = new MapRecords();
    private final MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 4)
            .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), id == 4))
            .toList());
    private final List<HashTrail> trails = new ArrayList<>();
    private final List<HashCheck> checks = new ArrayList<>();
    private final List<Long> outvoted = new ArrayList<>();
    private final MemberAlarms alarms;

    HashCheckTest() {
        List<MemberAlarms> all = new ArrayList<>();
        for (long id = 1; id <= 4; id++) {
            long self = id;
            MemoryReplication replication = group.member(id, Runnable::run);
            HashTrail trail = new HashTrail();
            MemberAlarms own = new MemberAlarms(replication, records, Set::of);
            HashCheck check = new HashCheck(replication, own, trail, () -> outvoted.add(self));
            replication.start(new IdleReplica() {
                @Override
                public CompletableFuture<byte[]> answer(byte[] question) {
                    return CompletableFuture.completedFuture(check.handleReport(HashRequest.decode(question)));
                }
            });
            all.add(own);
            trails.add(trail);
            checks.add(check);
        }
        alarms = all.get(0);
    }

    private void apply(long index, long first, long second, long third) {
        add(index, HashTrail.NO_CONTENT, first, second, third);
    }

    private void add(long index, long content, long... hashes) {
        for (int i = 0; i < hashes.length; i++) {
            trails.get(i).add(index, hashes[i], content);
        }
    }

    private void runChecks() {
        for (int i = 0; i <= HashCheck.CONFIRMING_CHECKS; i++) {
            checks.forEach(HashCheck::tick);
        }
    }

    @Test
    void differenceRaisesAlarmAndMakesLeaderUntrusted() {
        apply(1, 7, 7, 7);
        runChecks();
        assertThat(alarms.all()).isEmpty();
        assertThat(checks.get(0).verdict()).isEqualTo(HashVerdict.SOUND);

        apply(2, 8, 8, 9);
        runChecks();

        assertThat(alarms.all()).containsExactly(THIRD);
        assertThat(checks.get(0).verdict()).isEqualTo(HashVerdict.DIFFERENT);
        group.elect(2);
        assertThat(checks.get(1).verdict()).as("before it has heard of anybody").isEqualTo(HashVerdict.DIFFERENT);

        alarms.clear(THIRD).join();
        runChecks();
        assertThat(alarms.all()).as("its reason is there still").containsExactly(THIRD);
    }

    @Test
    void newLeaderClearsAlarmWhenDifferenceIsResolved() {
        apply(1, 7, 7, 8);
        runChecks();
        group.elect(2);
        runChecks();
        assertThat(alarms.all()).containsExactly(THIRD);

        trails.get(2).restart(1, 7);
        runChecks();

        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void keepsAlarmRaisedByOperator() {
        alarms.raise(THIRD).join();
        apply(1, 7, 7, 8);
        runChecks();
        trails.get(2).restart(1, 7);
        runChecks();

        assertThat(alarms.all()).containsExactly(THIRD);
    }

    /** With only two members reporting, the leader cannot tell which one has diverged. */
    @Test
    void alarmMovesToMemberInMinority() {
        apply(1, 8, 7, 7);
        HashCheck third = checks.remove(2);
        runChecks();
        assertThat(alarms.all()).containsExactly(new Alarm(2, Alarm.Type.CORRUPT));

        checks.add(third);
        runChecks();

        assertThat(alarms.all()).containsExactly(new Alarm(1, Alarm.Type.CORRUPT));
    }

    @Test
    void outvotedMemberIsNotifiedOnceWithoutAlarm() {
        add(1, 17, 7, 7, 7);
        runChecks();
        apply(2, 8, 8, 9);
        checks.forEach(HashCheck::tick);
        assertThat(outvoted).as("at the first look").isEmpty();

        runChecks();
        runChecks();

        assertThat(outvoted).containsExactly(3L);
        assertThat(alarms.all()).isEmpty();
        assertThat(checks.get(0).verdict()).as("so that its data can be copied").isEqualTo(HashVerdict.SOUND);
    }

    /** The learner is notified at the third check, after the voters have agreed without it for a while. */
    @Test
    void divergedLearnerRaisesNoAlarm() {
        add(1, 17, 7, 7, 7, 7);
        runChecks();
        for (int index = 2; index <= 2 + HashCheck.CONFIRMING_CHECKS; index++) {
            add(index, 17 + index, 8, 8, 8, 9);
            checks.forEach(HashCheck::tick);
        }

        assertThat(outvoted).containsExactly(4L);
        assertThat(alarms.all()).isEmpty();
    }

    @Test
    void leaderDetectsItsOwnDivergence() {
        add(1, 17, 7, 7, 7);
        runChecks();
        apply(2, 9, 8, 8);
        runChecks();

        assertThat(outvoted).containsExactly(1L);
        assertThat(checks.get(0).verdict()).as("nobody copies it").isEqualTo(HashVerdict.DIFFERENT);
        group.elect(2);
        runChecks();
        assertThat(checks.get(1).verdict()).isEqualTo(HashVerdict.SOUND);
        assertThat(alarms.all()).isEmpty();
    }

    /** The third voter was unreachable, but not restarted, when the leader found the difference. */
    @Test
    void alarmClearsWhenThirdVoterBreaksTie() {
        add(1, 17, 7, 7, 7);
        runChecks();
        group.elect(2);
        apply(2, 9, 8, 8);
        HashCheck third = checks.remove(2);
        runChecks();
        assertThat(alarms.all()).containsExactly(new Alarm(1, Alarm.Type.CORRUPT));
        assertThat(outvoted).isEmpty();

        checks.add(third);
        runChecks();

        assertThat(outvoted).containsExactly(1L);
        assertThat(alarms.all()).isEmpty();
        assertThat(checks.get(1).verdict()).isEqualTo(HashVerdict.SOUND);
    }
}
