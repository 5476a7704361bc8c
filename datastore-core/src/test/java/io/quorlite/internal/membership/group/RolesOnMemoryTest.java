package io.quorlite.internal.membership.group;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.RoleMember;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.roles.RoleTargets;
import io.quorlite.system.SystemTxn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests role management and the handover before shutdown, with complete members on an in-memory log. */
class RolesOnMemoryTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    Path temp;

    private final MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 4)
            .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), id > 3))
            .toList());
    private final TreeMap<Long, MemberStore> running = new TreeMap<>();

    private MemberStore open(long id) throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(temp.resolve("n" + id))
                .name("n" + id)
                .roleTargets(new RoleTargets(3, 1))
                .build();
        MemberStore store = DatastoreAccess.open(config, (settings, identity, directory) -> group.member(id));
        running.put(id, store);
        return store;
    }

    private MemberStore member(long id) {
        MemberStore store = running.get(id);
        if (store == null) {
            throw new IllegalStateException("member " + id + " does not run");
        }
        return store;
    }

    private void stop(long id) {
        member(id).close();
        running.remove(id);
    }

    @AfterEach
    void close() {
        running.values().forEach(MemberStore::close);
    }

    private List<Long> voters() {
        return running.firstEntry().getValue().members().stream()
                .filter(m -> !m.learner())
                .map(Member::id)
                .toList();
    }

    @Test
    void leaderAssignsStandbyAndSeesNewRoleTargets() throws Exception {
        MemberStore leader = open(1);
        for (long id = 2; id <= 4; id++) {
            open(id);
        }

        await("a standby", () -> leader.roles().stream().anyMatch(m -> m.role() == Role.STANDBY));
        assertThat(leader.roles())
                .filteredOn(RoleMember::leader)
                .extracting(RoleMember::id)
                .containsExactly(1L);
        assertThat(member(2).roles()).isEmpty();
        assertThat(leader.roleTargets()).contains(new RoleTargets(3, 1));
        get(member(2).roleTargets(new RoleTargets(5, 0)));
        await("the new targets", () -> leader.roleTargets().equals(Optional.of(new RoleTargets(5, 0))));
    }

    @Test
    void handOverTransfersLeadershipAndThenVoterRole() throws Exception {
        MemberStore first = open(1);
        for (long id = 2; id <= 4; id++) {
            open(id);
        }
        put(first, "a", "1");

        get(first.handOver(LONG));

        assertThat(first.status().replication().isLeader()).isFalse();
        assertThat(voters()).containsExactly(2L, 3L, 4L);
        assertThat(put(first, "b", "2")).isEqualTo(3); // the member keeps serving
        stop(1);
        MemberStore again = open(1);
        await("the end of stopping", () -> !attributes(again, 1).stopping());
        await("a standby", () -> attributes(again, 1).label() == Role.STANDBY);
        assertThat(voters()).containsExactly(2L, 3L, 4L);
    }

    @Test
    void handOverTransfersOnlyLeadershipIfNoReplacementExists() throws Exception {
        MemberStore first = open(1);
        open(2);
        open(3);
        group.report(new MemberProgress(4, 0, Long.MAX_VALUE, false));
        get(first.system()
                .commit(SystemTxn.put(
                        MemberAttributes.recordName(4),
                        new MemberAttributes("", 0, Role.SPARE, Role.SPARE, false, false, false).encode())));

        get(first.handOver(LONG));

        assertThat(first.status().replication().isLeader()).isFalse();
        assertThat(voters()).containsExactly(1L, 2L, 3L);
        assertThat(attributes(first, 1).stopping()).isFalse();
        stop(2);
        stop(3);
        get(first.handOver(LONG)); // no other voter is running
    }

    @Test
    void handOverCompletesAtTimeout() throws Exception {
        MemberStore first = open(1);
        for (long id = 2; id <= 4; id++) {
            open(id);
        }
        group.refuseChangesOf(4);

        get(first.handOver(Duration.ofMillis(500)));

        assertThat(first.status().replication().isLeader()).isFalse();
    }

    private static MemberAttributes attributes(MemberStore store, long id) {
        return new MemberRecords(store.system()).of(id);
    }
}
