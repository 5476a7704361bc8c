package io.quorlite.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberAlarms;
import io.quorlite.internal.membership.IdleReplica;
import io.quorlite.internal.membership.MapRecords;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.members.Alarm.Type;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests alarms with two members that share their system records. */
class AlarmsTest {
    private final MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 2)
            .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), false))
            .toList());
    private final MapRecords records = new MapRecords();
    private Set<Type> found = Set.of();
    private final MemberAlarms one = new MemberAlarms(member(1), records, () -> found);
    private final MemberAlarms two = new MemberAlarms(member(2), records, Set::of);

    private MemoryReplication member(long id) {
        MemoryReplication member = group.member(id, Runnable::run);
        member.start(new IdleReplica());
        return member;
    }

    @Test
    void detectedAlarmIsVisibleToAllWhileItsCauseLasts() {
        found = Set.of(Type.NOSPACE);
        assertThat(one.all()).containsExactly(new Alarm(1, Type.NOSPACE));
        one.tick();
        assertThat(two.all()).containsExactly(new Alarm(1, Type.NOSPACE));

        assertThat(two.clear(new Alarm(1, Type.NOSPACE)).join()).isTrue();
        assertThat(two.all()).as("its reason is there still").hasSize(1);
        found = Set.of();
        one.tick();

        assertThat(two.all()).isEmpty();
        two.changed();
        assertThat(two.isRaised(Type.NOSPACE)).isFalse();
    }

    @Test
    void raisedAlarmAppliesToAllUntilCleared() {
        assertThat(one.raise(new Alarm(2, Type.CORRUPT)).join()).isTrue();
        two.changed();
        assertThat(two.isRaised(Type.CORRUPT)).isTrue();
        assertThat(two.isRaised(Type.NOSPACE)).isFalse();
        assertThat(two.all()).containsExactly(new Alarm(2, Type.CORRUPT));

        assertThat(two.clear(new Alarm(2, Type.CORRUPT)).join()).isTrue();
        assertThat(two.clear(new Alarm(2, Type.CORRUPT)).join()).isFalse();

        two.changed();
        assertThat(two.isRaised(Type.CORRUPT)).isFalse();
    }

    @Test
    void limitsNumberOfRaisedAlarms() {
        for (int id = 0; id < MemberAlarms.RAISED_MAX; id++) {
            assertThat(one.raise(new Alarm(id, Type.NOSPACE)).join()).isTrue();
        }

        assertThat(one.raise(new Alarm(-1, Type.NOSPACE)).join()).isFalse();
        assertThat(one.raise(new Alarm(7, Type.NOSPACE)).join()).isTrue();
    }

    @Test
    void clearDifferenceKeepsAlarmRaisedByOperator() {
        assertThat(one.raiseDifference(2, 512).join()).isTrue();
        two.changed();
        assertThat(two.isRaised(Type.CORRUPT)).isTrue();
        assertThat(two.differences()).containsExactly(Map.entry(2L, 512L));
        assertThat(two.clearDifference(2).join()).isTrue();
        assertThat(two.all()).isEmpty();

        one.raiseDifference(2, 512);
        one.raise(new Alarm(2, Type.CORRUPT));
        assertThat(one.raiseDifference(2, 600).join()).isFalse();

        assertThat(two.differences()).isEmpty();
        assertThat(two.clearDifference(2).join()).isFalse();
        assertThat(two.all()).containsExactly(new Alarm(2, Type.CORRUPT));
    }

    @Test
    void cleansUpAlarmsOfRemovedMember() {
        found = Set.of(Type.NOSPACE);
        one.tick();
        one.raise(new Alarm(1, Type.CORRUPT));
        one.raise(new Alarm(2, Type.CORRUPT));

        records.commit(new SystemTxn(List.of(), two.leftOf(Set.of(1L))));

        assertThat(two.all()).containsExactly(new Alarm(2, Type.CORRUPT));
        assertThat(two.leftOf(Set.of(1L))).isEmpty();
    }
}
