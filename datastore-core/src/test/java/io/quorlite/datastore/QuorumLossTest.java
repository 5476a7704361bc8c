package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.QuorumLoss;
import io.quorlite.internal.raft.log.LogOptions;
import io.quorlite.internal.raft.log.SegmentedLogStorage;
import io.quorlite.internal.storage.directory.DivergedMarker;
import io.quorlite.internal.storage.directory.InterruptedRecovery;
import io.quorlite.internal.storage.directory.MemberIdentity;
import io.quorlite.internal.storage.directory.RestoreRevision;
import io.quorlite.members.ExpectedMember;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests recovery after two of three members are permanently lost. */
@Timeout(240)
@Full
@RealTime
@SafetyVerdict
class QuorumLossTest {
    private static final long NEW_CLUSTER = 0xBEEF;
    private static final int WRITES = 40;

    @TempDir
    Path temp;

    @Test
    void survivorKeepsAcknowledgedWritesAndRejectsOldMembers() throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            LogPosition before = QuorumLoss.inspect(cluster.directory("n3"));
            assertThat(before.committedIndex())
                    .as("what its database has applied was committed")
                    .isGreaterThanOrEqualTo(WRITES);

            QuorumLoss.forceNewGroup(cluster.directory("n3"), NEW_CLUSTER);

            MemberStore survivor = cluster.open("n3", cluster.config("n3").build());
            assertHasAllWrites(survivor);
            assertThat(survivor.status().clusterId()).isEqualTo(NEW_CLUSTER);
            assertThat(GrowingCluster.voters(survivor)).containsExactly("n3");
            assertThat(cluster.directory("n3").resolve("identity.before-" + MemberIdentity.hex(before.clusterId())))
                    .exists();
            assertThat(put(survivor, "after", "1")).isGreaterThan(RestoreRevision.REVISIONS_SKIPPED);

            try (MemberStore old = MemberStore.open(cluster.config("n2").build())) {
                assertThat(FailureKinds.kindOf(old.checkLinearizable())).isIn(Kind.NO_LEADER, Kind.TIMEOUT);
                assertThat(old.terminated()).isNotDone();
            }
            assertThat(survivor.status().replication().isLeader()).isTrue();

            cluster.addVoter("n4", 4);
            cluster.addVoter("n5", 5);
            cluster.awaitEqual();
            await("three", () -> GrowingCluster.voters(cluster.member("n5")).equals(List.of("n3", "n4", "n5")));

            // The old members must not reappear under a new leader.
            get(survivor.transferLeadership(4));
            await("the newcomer to lead", () -> GrowingCluster.id(cluster.leader()) == 4);
            put(cluster.leader(), "later", "1");
            assertThat(cluster.leader().members()).hasSize(3);
        }
    }

    @Test
    void laggingSurvivorReusesNoRevisionOfTheLostMembers() throws Exception {
        try (GrowingCluster cluster = three()) {
            cluster.stop("n3");
            write(cluster, WRITES);
            long lostToken = put(cluster.leader(), "lock", "held");
            cluster.stop("n1");
            cluster.stop("n2");

            QuorumLoss.forceNewGroup(cluster.directory("n3"), NEW_CLUSTER);

            MemberStore survivor = cluster.open("n3", cluster.config("n3").build());
            assertThat(put(survivor, "lock", "held")).isGreaterThan(lostToken);
            assertThat(survivor.status().compactRevision()).isGreaterThan(lostToken);
        }
    }

    @Test
    void survivorDropsMemberThatWasAddedButNeverStarted() throws Exception {
        try (GrowingCluster cluster = three()) {
            assertThat(get(cluster.leader().memberOrders().add(new ExpectedMember(4, cluster.address("n4"), false))))
                    .isEqualTo(MemberOutcome.DONE);
            write(cluster, WRITES);
            cluster.awaitEqual();
            cluster.stop("n1");
            cluster.stop("n2");
            cluster.stop("n3");

            QuorumLoss.forceNewGroup(cluster.directory("n3"), NEW_CLUSTER);

            MemberStore survivor = cluster.open("n3", cluster.config("n3").build());
            assertHasAllWrites(survivor);
            assertThat(survivor.memberOrders().expected()).isEmpty();
        }
    }

    @Test
    void reportsDivergedSurvivorButStillRecoversFromIt() throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            Path directory = cluster.directory("n3");
            assertThat(QuorumLoss.isKnownWrong(directory)).isFalse();
            DivergedMarker.of(
                            directory.resolve("db/quorlite.db"),
                            QuorumLoss.inspect(directory).clusterId())
                    .set();
            assertThat(QuorumLoss.isKnownWrong(directory)).isTrue();

            QuorumLoss.forceNewGroup(directory, NEW_CLUSTER);

            assertThat(QuorumLoss.isKnownWrong(directory)).isFalse();
            assertHasAllWrites(cluster.open("n3", cluster.config("n3").build()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"new identity", "database", "log"})
    void nextStartFinishesRecoveryOnceNewIdentityIsWritten(String step) throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            InterruptedRecovery.formNewGroup(cluster.directory("n3"), NEW_CLUSTER, step);

            MemberStore survivor = cluster.open("n3", cluster.config("n3").build());

            assertHasAllWrites(survivor);
            assertThat(survivor.status().clusterId()).isEqualTo(NEW_CLUSTER);
            assertThat(put(survivor, "after", "1")).isGreaterThan(RestoreRevision.REVISIONS_SKIPPED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"old identity kept", "new identity", "database", "log"})
    void recoveryCanBeRepeatedAfterCrashAtAnyStep(String step) throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            InterruptedRecovery.formNewGroup(cluster.directory("n3"), NEW_CLUSTER, step);

            QuorumLoss.forceNewGroup(cluster.directory("n3"), NEW_CLUSTER);
            QuorumLoss.forceNewGroup(cluster.directory("n3"), NEW_CLUSTER);

            assertHasAllWrites(cluster.open("n3", cluster.config("n3").build()));
        }
    }

    @Test
    void crashBeforeNewIdentityLeavesOldClusterIntact() throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            LogPosition before = QuorumLoss.inspect(cluster.directory("n3"));

            InterruptedRecovery.formNewGroup(cluster.directory("n3"), NEW_CLUSTER, "old identity kept");

            assertThat(QuorumLoss.inspect(cluster.directory("n3"))).isEqualTo(before);
            for (String name : List.of("n1", "n2", "n3")) {
                cluster.open(name, cluster.config(name).build());
            }
            assertThat(GrowingCluster.retried(() -> put(cluster.member("n3"), "after", "1")))
                    .isEqualTo(WRITES + 2);
            assertThat(GrowingCluster.voters(cluster.member("n1"))).containsExactly("n1", "n2", "n3");
        }
    }

    @Test
    void inspectCountsEntriesThatOnlyDatabaseHas() throws Exception {
        try (GrowingCluster cluster = stoppedThree()) {
            Path directory = cluster.directory("n3");
            LogPosition whole = QuorumLoss.inspect(directory);
            SegmentedLogStorage log =
                    SegmentedLogStorage.open(directory.resolve("raft/log"), LogOptions.DEFAULT, failure -> {});
            long left = log.getLastLogIndex() - 20;
            assertThat(log.truncateSuffix(left)).isTrue();
            log.shutdown();
            Map<String, byte[]> before = files(directory);

            LogPosition position = QuorumLoss.inspect(directory);

            assertThat(position.lastIndex()).isGreaterThan(left).isLessThanOrEqualTo(whole.lastIndex());
            Map<String, byte[]> after = files(directory);
            assertThat(after.keySet()).isEqualTo(before.keySet());
            before.forEach(
                    (name, content) -> assertThat(after.get(name)).as(name).isEqualTo(content));
        }
    }

    @Test
    void inspectFindsMostUpToDateLogWithoutModifyingFiles() throws Exception {
        try (GrowingCluster cluster = three()) {
            cluster.stop("n2");
            write(cluster, WRITES);
            cluster.stop("n3");
            cluster.stop("n1");
            Map<String, byte[]> before = files(cluster.directory("n3"));

            LogPosition longest = QuorumLoss.inspect(cluster.directory("n3"));
            LogPosition shorter = QuorumLoss.inspect(cluster.directory("n2"));

            assertThat(longest.reachesAsFarAs(shorter)).isTrue();
            assertThat(shorter.reachesAsFarAs(longest)).isFalse();
            assertThat(longest.name()).isEqualTo("n3");
            assertThat(longest.memberId()).isEqualTo(3);
            assertThat(longest.lastIndex()).isGreaterThan(WRITES);
            assertThat(longest.members()).extracting(Member::name).containsExactlyInAnyOrder("n1", "n2", "n3");
            Map<String, byte[]> after = files(cluster.directory("n3"));
            assertThat(after.keySet()).isEqualTo(before.keySet());
            before.forEach(
                    (name, content) -> assertThat(after.get(name)).as(name).isEqualTo(content));
        }
    }

    @Test
    void refusesRunningMemberAndEmptyDirectory() throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(temp, settings -> {})) {
            cluster.start("n1");
            assertThatThrownBy(() -> QuorumLoss.inspect(cluster.directory("n1")))
                    .hasMessageContaining("in use by process");
            assertThatThrownBy(() -> QuorumLoss.forceNewGroup(cluster.directory("n1"), NEW_CLUSTER))
                    .hasMessageContaining("in use by process");
            assertThatThrownBy(() -> QuorumLoss.inspect(temp.resolve("nothing")))
                    .hasMessageContaining("contains no member data");
        }
    }

    private static Map<String, byte[]> files(Path directory) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                contents.put(directory.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private static void assertHasAllWrites(MemberStore store) throws Exception {
        assertThat(get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                        .kvs())
                .extracting(KeyValue::key)
                .containsAll(IntStream.range(0, WRITES)
                        .mapToObj(i -> Bytes.utf8("key-" + i))
                        .toList());
    }

    private static void write(GrowingCluster cluster, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            put(cluster.leader(), "key-" + i, "value-" + i);
        }
    }

    private GrowingCluster three() throws Exception {
        GrowingCluster cluster = new GrowingCluster(temp, settings -> {});
        cluster.start("n1");
        cluster.addVoter("n2", 2);
        cluster.addVoter("n3", 3);
        return cluster;
    }

    /**
     * Returns three stopped members whose logs have all writes. n1 and n2 stop first, so n3 never learns the outcome of
     * in-flight entries.
     */
    private GrowingCluster stoppedThree() throws Exception {
        GrowingCluster cluster = three();
        write(cluster, WRITES);
        cluster.awaitEqual();
        cluster.stop("n1");
        cluster.stop("n2");
        cluster.stop("n3");
        return cluster;
    }
}
