package io.quorlite.internal.membership.group;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.tls.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests growing a cluster from one member to five, with real Raft logs and a real network. */
@Timeout(240)
@Full
@RealTime
@SafetyVerdict
class GrowthTest {
    @TempDir
    Path temp;

    @Test
    void singleNodeWithoutPeerPortKeepsDataAndGrowsToFiveUnderLoad() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            try (MemberStore plain = cluster.open("n1", cluster.config("n1").build())) {
                put(plain, "before", "1");
                assertThat(FailureKinds.kindOf(
                                plain.membership().addLearner(new Member(2, "n2", cluster.address("n2"), true))))
                        .isEqualTo(Kind.MEMBERSHIP);
            }
            MemberStore first = cluster.start("n1");
            assertThat(first.members()).extracting(Member::name).containsExactly("n1");
            get(first.checkLinearizable());
            AtomicBoolean stop = new AtomicBoolean();
            List<String> acknowledged = new ArrayList<>(List.of("before"));
            Thread writer = new Thread(() -> writeUntil(stop, first, acknowledged), "writer");
            writer.start();

            for (int i = 2; i <= 5; i++) {
                cluster.addVoter("n" + i, 0x100 + i);
            }
            stop.set(true);
            writer.join();
            GrowingCluster.retried(() -> put(cluster.member("n5"), "after", "1"));
            acknowledged.add("after");

            cluster.awaitEqual();
            assertThat(acknowledged).hasSizeGreaterThan(10);
            for (String name : List.of("n1", "n3", "n5")) {
                MemberStore store = cluster.member(name);
                assertThat(get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                                .kvs())
                        .extracting(KeyValue::key)
                        .containsAll(acknowledged.stream().map(Bytes::utf8).toList());
                assertThat(GrowingCluster.voters(store)).containsExactly("n1", "n2", "n3", "n4", "n5");
                assertThat(store.members())
                        .filteredOn(member -> member.name().equals("n1"))
                        .extracting(Member::peerAddress)
                        .containsExactly(cluster.address("n1"));
            }
        }
    }

    /** Writes until stopped. The leader does not change in this test, so any failed write fails the test. */
    private static void writeUntil(AtomicBoolean stop, MemberStore store, List<String> acknowledged) {
        for (int i = 0; !stop.get(); i++) {
            try {
                put(store, "during-" + i, "x");
                acknowledged.add("during-" + i);
                TimeUnit.MILLISECONDS.sleep(5);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    void grownClusterKeepsMembershipAfterRestart() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);
            GrowingCluster.retried(() -> put(cluster.member("n2"), "a", "1"));
            for (String name : List.of("n1", "n2", "n3")) {
                cluster.stop(name);
            }

            for (String name : List.of("n1", "n2", "n3")) { // the membership comes from the directories
                cluster.open(name, cluster.config(name).build());
            }

            assertThat(GrowingCluster.retried(() -> put(cluster.member("n3"), "b", "2")))
                    .isEqualTo(3);
            cluster.awaitEqual();
            assertThat(GrowingCluster.voters(cluster.member("n1"))).containsExactly("n1", "n2", "n3");
        }
    }

    /** A copy of a directory that was given another address looks the same, and must not take the member's place. */
    @Test
    void memberWithANewAddressIsRejectedUntilTheClusterConfirmsIt() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);
            cluster.stop("n2");
            PeerAddress moved = cluster.address("elsewhere");

            for (int start = 0; start < 2; start++) {
                cluster.stop("n2");
                MemberStore unconfirmed = cluster.open(
                        "n2",
                        cluster.config("n2")
                                .peerAdvertise(moved)
                                .requestTimeout(Duration.ofSeconds(2))
                                .build());
                assertThatThrownBy(() -> put(unconfirmed, "by the copy", "1"))
                        .hasCauseInstanceOf(DatastoreException.class);
            }
            assertThat(cluster.member("n3").members())
                    .extracting(Member::peerAddress)
                    .doesNotContain(moved);

            GrowingCluster.retried(() -> get(cluster.member("n1").memberOrders().move(2, moved)));

            GrowingCluster.retried(() -> get(cluster.member("n2").checkLinearizable()));
            await(
                    "new address",
                    () -> cluster.member("n3").members().stream()
                            .anyMatch(member -> member.peerAddress().equals(moved)));
            // A restarted member still knows the new address, although the member was added with the old one.
            cluster.stop("n1");
            MemberStore again = cluster.start("n1");
            assertThat(again.members()).extracting(Member::peerAddress).contains(moved);
            assertThat(GrowingCluster.retried(() -> put(again, "a", "1"))).isEqualTo(2);
        }
    }

    @Test
    void joiningMemberInstallsSnapshotAfterLogCompaction() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(
                temp, settings -> settings.snapshotEntries(50).logTailEntries(10))) {
            MemberStore first = cluster.start("n1");
            for (int i = 0; i < 300; i++) {
                put(first, "key-" + i % 20, "value-" + i);
            }
            get(first.compactLog());
            get(first.compactLog());

            MemberStore second = cluster.addVoter("n2", 2);
            await("a vote", () -> GrowingCluster.voters(second).size() == 2);
            assertThat(GrowingCluster.retried(() -> put(second, "after", "1"))).isEqualTo(302);

            cluster.awaitEqual();
            assertThat(get(second.checkLinearizable())).isEqualTo(302);
            assertThat(GrowingCluster.voters(second)).containsExactly("n1", "n2");
        }
    }

    @Test
    void replicatesAndSendsSnapshotsOverTls() throws Exception {
        TestCa authority = new TestCa("cluster");
        DatastoreConfig.PeerSecurity security = new DatastoreConfig.PeerSecurity(
                authority.identity(authority.issue(1)), (certificate, memberId) -> null);
        try (GrowingCluster cluster = new GrowingCluster(
                temp,
                settings -> settings.snapshotEntries(50).logTailEntries(10).peerSecurity(security))) {
            MemberStore first = cluster.start("n1");
            for (int i = 0; i < 120; i++) {
                put(first, "key-" + i, "value");
            }
            get(first.compactLog());
            get(first.compactLog());
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);

            assertThat(GrowingCluster.retried(() -> put(cluster.member("n3"), "after", "1")))
                    .isEqualTo(122);
            cluster.awaitEqual();
        }
    }

    @Test
    void joiningMemberNeitherCampaignsNorServesUntilAdded() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            MemberStore newcomer = cluster.invite("n2", 2);

            assertThat(FailureKinds.kindOf(newcomer.checkLinearizable())).isIn(Kind.NO_LEADER, Kind.TIMEOUT);
            ReplicationStatus status = newcomer.status().replication();
            assertThat(status.term()).isZero();
            assertThat(status.lastIndex()).isZero();
            assertThat(newcomer.members()).isEmpty();

            // The joining member can be restarted and added afterwards.
            cluster.stop("n2");
            cluster.open("n2", cluster.config("n2").build());
            cluster.change(members -> members.addLearner(new Member(2, "n2", cluster.address("n2"), true)));
            await("a member", () -> cluster.member("n2").members().size() == 2);
        }
    }

    @Test
    void invitationRequiresPeerAddressAndUnusedDirectory() throws Exception {
        DatastoreConfig.Builder invited =
                DatastoreConfig.builder(temp.resolve("x")).name("x").invitation(new DatastoreConfig.Invitation(1, 2));
        assertThatThrownBy(() -> MemberStore.open(invited.build()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("address");

        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.stop("n1");
            assertThatThrownBy(() -> MemberStore.open(cluster.config("n1")
                            .peerAdvertise(cluster.address("n1"))
                            .invitation(new DatastoreConfig.Invitation(1, 2))
                            .build()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("belongs to another cluster");
        }
    }

    @Test
    void rejectsNewMemberWithDuplicateNameAddressOrId() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MembershipControl members = cluster.start("n1").membership();
            cluster.leader();
            cluster.addLearner("n2", 2);
            PeerAddress free = cluster.address("free");

            assertRefused(members, new Member(3, "n2", free, true), "a member named n2 already exists");
            assertRefused(members, new Member(3, "n3", cluster.address("n2"), true), "has the address");
            assertRefused(members, new Member(2, "other", free, true), "is already in the cluster");
            assertRefused(members, new Member(3, "n3", free, true), "n3 cannot be reached at " + free);
            assertThat(members.all()).hasSize(2);
            get(members.addLearner(
                    new Member(2, "n2", cluster.address("n2"), true))); // a retry after a lost response succeeds
        }
    }

    private static void assertRefused(MembershipControl members, Member newcomer, String reason) {
        assertThatThrownBy(() -> get(members.addLearner(newcomer)))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void leaderReportsProgressAndUnreachableMembers() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            MemberStore first = cluster.start("n1");
            cluster.leader();
            MemberStore second = cluster.addLearner("n2", 2);
            put(first, "a", "1");

            cluster.awaitCaughtUp(2);
            MemberProgress heard = progress(first, 2);
            assertThat(heard.copying()).isFalse();
            assertThat(heard.silentMillis()).isLessThan(60_000);
            assertThat(progress(first, GrowingCluster.id(first)).silentMillis()).isZero();
            assertThat(second.membership().progress()).isEmpty();

            cluster.stop("n2");
            await("silence", () -> progress(first, 2).silentMillis() > 700);
            assertThatThrownBy(() -> get(first.membership().promote(2))).hasMessageContaining("is not responding");
            assertThat(first.members()).extracting(Member::name).containsExactlyInAnyOrder("n1", "n2");
        }
    }

    private static MemberProgress progress(MemberStore leader, long memberId) {
        return leader.membership().progress().stream()
                .filter(each -> each.memberId() == memberId)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void leftoverDirectoryOfAMovedMemberDoesNotUndoTheMove() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);
            cluster.stop("n2");
            PeerAddress moved = cluster.address("elsewhere");
            GrowingCluster.retried(() -> get(cluster.member("n1").memberOrders().move(2, moved)));
            for (String name : List.of("n1", "n3")) {
                GrowingCluster.retried(() -> get(cluster.member(name).checkLinearizable()));
            }

            MemberStore leftover = cluster.open(
                    "n2",
                    cluster.config("n2")
                            .peerAdvertise(cluster.address("n2"))
                            .requestTimeout(Duration.ofSeconds(2))
                            .build());

            assertThatThrownBy(() -> put(leftover, "by the leftover", "1"))
                    .hasCauseInstanceOf(DatastoreException.class);
            assertThat(cluster.member("n3").members())
                    .extracting(Member::peerAddress)
                    .contains(moved);
            for (MemberStore side : List.of(leftover, cluster.member("n3"))) {
                await("the reason", () -> side.impairments().toString().contains("member update 2"));
            }
        }
    }

    @Test
    void memberThatMissedAMoveFormsAQuorumWithTheMovedMember() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);
            cluster.stop("n3");
            PeerAddress moved = cluster.address("elsewhere");
            GrowingCluster.retried(() -> get(cluster.member("n1").memberOrders().move(2, moved)));
            cluster.stop("n2");
            MemberStore second =
                    cluster.open("n2", cluster.config("n2").peerAdvertise(moved).build());
            GrowingCluster.retried(() -> put(second, "a", "1"));
            await(
                    "the published address",
                    () -> Files.notExists(cluster.directory("n2").resolve("raft/moves")));
            cluster.stop("n1");

            MemberStore third = cluster.start("n3");

            GrowingCluster.retried(() -> put(third, "b", "2"));
            assertThat(third.members()).extracting(Member::peerAddress).contains(moved);
        }
    }

    @Test
    void memberThatReturnsToItsAddressNeedsNoConfirmation() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            cluster.addVoter("n2", 2);
            cluster.addVoter("n3", 3);
            cluster.stop("n2");
            cluster.open(
                    "n2",
                    cluster.config("n2")
                            .peerAdvertise(cluster.address("elsewhere"))
                            .build());
            cluster.stop("n2");

            MemberStore returned = cluster.start("n2");

            GrowingCluster.retried(() -> put(returned, "a", "1"));
            cluster.awaitEqual();
            assertThat(returned.members()).extracting(Member::peerAddress).contains(cluster.address("n2"));
        }
    }
}
