package io.quorlite.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.members.ExpectedMember;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import java.util.List;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests expected members with a single-node in-memory group that can connect to any member immediately. */
class ExpectedMembersTest {
    private static final PeerAddress THERE = new PeerAddress("10.0.0.2", 2380);

    private final MemoryGroup group =
            new MemoryGroup(List.of(new Member(1, "n1", new PeerAddress("10.0.0.1", 2380), false)));
    private final MapRecords records = new MapRecords();
    private final MemoryReplication leader = group.member(1, Runnable::run);
    private boolean automaticRoles;
    private final ExpectedMembers expected = new ExpectedMembers(leader, records, () -> automaticRoles);

    @BeforeEach
    void start() {
        leader.start(new IdleReplica());
    }

    private void answers(long memberId) {
        group.report(new MemberProgress(memberId, group.lastIndex(), 0, false));
    }

    private void expect(ExpectedMember member) {
        ExpectedMembers.Known known = ExpectedMembers.in(records);
        assertThat(expected.replace(known, known.with(member, member)).join()).isTrue();
    }

    @Test
    void addsVoterAsLearnerThenPromotesAndDropsItFromList() {
        expect(new ExpectedMember(2, THERE, false));

        expected.tick();
        assertThat(leader.members()).extracting(Member::id, Member::learner).contains(tuple(2, true));
        assertThat(ExpectedMembers.in(records).at(THERE)).isPresent();
        answers(2);
        expected.tick();
        assertThat(leader.members()).extracting(Member::id, Member::learner).contains(tuple(2, false));
        expected.tick();

        assertThat(ExpectedMembers.in(records).members()).isEmpty();
    }

    @Test
    void unreachableLearnerDoesNotBlockOtherMembers() {
        expect(new ExpectedMember(2, THERE, false));
        expected.tick();
        expect(new ExpectedMember(3, new PeerAddress("10.0.0.3", 2380), false));

        expected.tick();
        answers(3);
        expected.tick();

        assertThat(leader.members()).extracting(Member::id, Member::learner).contains(tuple(2, true), tuple(3, false));
    }

    @Test
    void learnerStaysLearnerUnderAutomaticRoles() {
        automaticRoles = true;
        expect(new ExpectedMember(2, THERE, true));

        expected.tick();
        expected.tick();

        assertThat(leader.members()).extracting(Member::id, Member::learner).contains(tuple(2, true));
        assertThat(new MemberRecords(records).of(2).wish()).hasToString("SPARE");
        assertThat(ExpectedMembers.in(records).members()).isEmpty();
    }

    @Test
    void dropsExpectedMemberIfAnotherJoinsAtItsAddress() {
        expect(new ExpectedMember(2, THERE, false));
        leader.changeMember(new MemberChange.AddLearner(new Member(3, "n3", THERE, true)))
                .join();

        expected.tick();

        assertThat(ExpectedMembers.in(records).members()).isEmpty();
        assertThat(leader.members()).hasSize(2);
    }

    @Test
    void replaceFailsAfterConcurrentChange() {
        ExpectedMembers.Known before = ExpectedMembers.in(records);
        expect(new ExpectedMember(2, THERE, false));

        assertThat(expected.replace(before, List.of()).join()).isFalse();
        assertThat(ExpectedMembers.in(records).members()).containsExactly(new ExpectedMember(2, THERE, false));
    }

    @Test
    void ignoresMalformedLines() {
        records.commit(SystemTxn.put("members/expected", Bytes.utf8("x\n2 nowhere voter\n2 10.0.0.2:2380 voter")));

        assertThat(ExpectedMembers.in(records).members()).containsExactly(new ExpectedMember(2, THERE, false));
    }

    private static Tuple tuple(long id, boolean learner) {
        return Tuple.tuple(id, learner);
    }
}
