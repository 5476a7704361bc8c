package io.quorlite.internal.membership.group;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a removed member's system records are deleted, even if the leader fails during the removal. */
@RealTime
@SafetyVerdict
class FormerMembersTest {
    private static final String KEYS = "key/";
    /** More records than fit in one transaction. */
    private static final int KEYS_OF_EACH = SystemTxn.CHANGES_MAX + 10;

    @TempDir
    Path temp;

    private final MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(id, "n" + id, new PeerAddress("127.0.0.1", (int) id), false))
            .toList());
    private final List<MemberStore> running = new ArrayList<>();

    @BeforeEach
    void open() throws Exception {
        for (long id = 1; id <= 3; id++) {
            long memberId = id;
            DatastoreConfig config = DatastoreConfig.builder(temp.resolve("n" + id))
                    .name("n" + id)
                    .build();
            MemberStore store = DatastoreAccess.open(config, (settings, identity, directory) -> group.member(memberId));
            running.add(store);
            store.membership().clearWithMember(former -> keysOf(store.system(), former));
        }
        for (long id = 2; id <= 3; id++) {
            get(member(1)
                    .system()
                    .commit(SystemTxn.put(MemberAttributes.recordName(id), MemberAttributes.NONE.encode())));
            List<Change> half = new ArrayList<>();
            for (int key = 0; key < KEYS_OF_EACH; key++) {
                half.add(new Change(KEYS + id + "/" + key, Bytes.utf8("k")));
                if (half.size() == SystemTxn.CHANGES_MAX || key == KEYS_OF_EACH - 1) {
                    get(member(1).system().commit(new SystemTxn(List.of(), half)));
                    half.clear();
                }
            }
        }
    }

    private static List<Change> keysOf(SystemRecords records, Set<Long> former) {
        return former.stream()
                .flatMap(id -> records.list(KEYS + id + "/").stream())
                .map(SystemRecord::name)
                .map(name -> new Change(name, null))
                .toList();
    }

    private MemberStore member(int number) {
        return running.get(number - 1);
    }

    @AfterEach
    void close() {
        running.forEach(MemberStore::close);
    }

    private static boolean hasAnything(MemberStore store, long id) {
        return !store.system().list(KEYS + id + "/").isEmpty()
                || store.system().get(MemberAttributes.recordName(id)).isPresent();
    }

    @Test
    void cleansUpFullDiskRecordOfRemovedMember() throws Exception {
        String disk = "disk-full/0000000000000009";
        get(member(1).system().commit(SystemTxn.put(disk, Bytes.utf8("full"))));

        assertThat(DatastoreAccess.node(member(1)).health().fullDisks().leftOf(Set.of(2L, 9L)))
                .containsExactly(new Change(disk, null));
    }

    @Test
    void removalCompletesAfterMembersRecordsAreDeleted() throws Exception {
        get(member(1).membership().remove(3));

        assertThat(hasAnything(member(1), 3)).isFalse();
        assertThat(member(1).system().list(KEYS + "2/"))
                .as("the others keep theirs")
                .hasSize(KEYS_OF_EACH);
        assertThat(member(1).membership().former()).extracting(Member::name).containsExactly("n3");
    }

    @Test
    void newLeaderFinishesInterruptedCleanup() throws Exception {
        await("all that n2 has yet to apply", () -> hasAnything(member(2), 3));
        // Simulate a leader that fails in mid-removal: the membership has changed, but the records have not.
        get(DatastoreAccess.node(member(1)).replication().changeMember(new MemberChange.Remove(3)));
        group.elect(2);

        await("the end of what n3 had", () -> !hasAnything(member(2), 3));
        assertThat(hasAnything(member(2), 2)).isTrue();
    }

    @Test
    void deletesRecordsWrittenAfterRemoval() throws Exception {
        get(member(1).membership().remove(3));

        get(member(2).system().commit(SystemTxn.put(KEYS + "3/late", Bytes.utf8("k"))));

        await("the end of what came late", () -> !hasAnything(member(1), 3));
    }

    @Test
    void quorumGuardChecksEveryActionThatTakesVoterAway() {
        group.report(new MemberProgress(2, 0, 400, false));
        MembershipControl members = member(1).membership();

        for (QuorumGuard.Action action : QuorumGuard.Action.values()) {
            assertThat(members.refusal(action, 3, Duration.ofSeconds(1)))
                    .as(action + ", as n2 answered")
                    .isEmpty();
            assertThat(members.refusal(action, 3, Duration.ofMillis(300)))
                    .as(action.name())
                    .hasValueSatisfying(text -> assertThat(text)
                            .startsWith("Refused: ")
                            .contains(" n3 would leave 1 of the 2 healthy voters needed for a quorum. Bring n2 back"));
        }
    }
}
