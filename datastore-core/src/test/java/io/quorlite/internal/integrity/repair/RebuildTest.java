package io.quorlite.internal.integrity.repair;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.FailureKinds;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.RecordingSink;
import io.quorlite.datastore.Writers;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.kvstore.SqliteStore;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.storage.directory.DivergedMarker;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.members.Alarm;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a member with corrupt or diverged data detects it under load, raises an alarm and is rebuilt
 * automatically.
 */
@Full
@RealTime
@SafetyVerdict
class RebuildTest {
    private static final String NEEDLE = "a value that rots on the disk, ".repeat(20);

    private static final long NEVER_GRANTED = 4711;

    @TempDir
    static Path temp;

    private static LoopbackCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LoopbackCluster(temp, settings -> {}).startAll();
        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            Path founding = temp.resolve("n" + member + "/founding");
            await("the cluster's version, noted in each directory", () -> Files.notExists(founding));
        }
    }

    /**
     * Deletes the previous test's keys and waits for its alarms to clear, so that they are not mistaken for this
     * test's.
     */
    @BeforeEach
    void deleteKeys() throws Exception {
        awaitNoAlarms();
        get(cluster.member(0).delete(new Op.DeleteRange(KeyRange.all(), false)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void followerWithFlippedBitIsRebuilt() throws Exception {
        flipABitUnderLoad(cluster.follower());
    }

    @Test
    void leaderWithFlippedBitTransfersLeadershipAndIsRebuilt() throws Exception {
        flipABitUnderLoad(cluster.leader());
    }

    private static void flipABitUnderLoad(int victim) throws Exception {
        MemberStore store = cluster.member(victim);
        String needle = victim + " has " + NEEDLE;
        put(store, "needle", needle);
        for (int i = 0; i < 10; i++) {
            put(store, "behind", "x".repeat(3000)); // so that the needle's page is not rewritten
        }
        RecordingSink sink = new RecordingSink();
        store.watch(sink);
        DatastoreAccess.node(store).state().persist();
        Writers writers = new Writers(cluster, 4);
        writers.awaitAcknowledged(50); // this also evicts the readers' cached data
        flip(temp.resolve("n" + victim + "/db/quorlite.db"), needle);

        awaitRebuilt(victim);

        writers.awaitAcknowledged(50);
        requireAll(writers.stop(), writers.failed());
        assertThat(sink.hasFailed()).isTrue();
        for (MemberStore member : cluster.members()) {
            assertThat(get(member.range(Op.Range.of(KeyRange.single(Bytes.utf8("needle"))), ReadLevel.LINEARIZABLE))
                            .kvs())
                    .extracting(kv -> kv.value())
                    .containsExactly(Bytes.utf8(needle));
        }
    }

    @Test
    void memberWithUnopenableDatabaseIsRebuiltBeforeServing() throws Exception {
        int victim = cluster.follower();
        MemberStore other = cluster.member((victim + 1) % LoopbackCluster.SIZE);
        put(other, "a-key-that-rots", "value");
        cluster.awaitEqual();
        cluster.stop(victim);
        flip(temp.resolve("n" + victim + "/db/quorlite.db"), "a-key-that-rots");
        long revision = put(other, "meanwhile", "value");

        MemberStore rebuilt = cluster.start(victim);

        assertThat(get(rebuilt.checkLinearizable())).isEqualTo(revision);
        cluster.awaitEqual();
        assertThat(temp.resolve("n" + victim + "/db")).isDirectoryNotContaining("glob:**stand-in*");
    }

    @Test
    void divergedFollowerIsRebuilt() throws Exception {
        divergeUnderLoad(cluster.follower());
    }

    @Test
    void divergedLeaderTransfersLeadershipAndIsRebuilt() throws Exception {
        divergeUnderLoad(cluster.leader());
    }

    private static void divergeUnderLoad(int victim) throws Exception {
        MemberStore store = cluster.member(victim);
        long rebuilt = DatastoreAccess.node(store).integrity().rebuilds();
        Writers writers = new Writers(cluster, 4);
        writers.awaitAcknowledged(50);
        get(store.compact(store.revision(), true));
        cluster.members()
                .forEach(member -> DatastoreAccess.node(member).integrity().replaced()); // as after a restart
        cluster.awaitCompared();

        DatastoreAccess.node(store).state().write(RebuildTest::diverge);
        awaitRebuilt(victim);

        writers.awaitAcknowledged(50);
        requireAll(writers.stop(), writers.failed());
        assertThat(DatastoreAccess.node(store).integrity().rebuilds()).isEqualTo(rebuilt + 1);
        assertNoMemberDiverged();
    }

    private static void assertNoMemberDiverged() {
        assertThat(cluster.members())
                .noneMatch(
                        member -> DatastoreAccess.node(member).state().leases().exists(NEVER_GRANTED));
    }

    @Test
    void memberMarkedAsDivergedIsRebuiltAfterRestart() throws Exception {
        int victim = cluster.follower();
        Path database = temp.resolve("n" + victim + "/db/quorlite.db");
        DivergedMarker mark =
                DatastoreAccess.node(cluster.member(victim)).state().divergedMarker();
        cluster.stop(victim);
        change(database);
        mark.set();

        cluster.start(victim);

        assertNoMemberDiverged();
        assertThat(mark.isSet()).isFalse();
        cluster.awaitEqual();
    }

    /**
     * All members were restarted and one diverged before any comparison, so the agreement of the other two proves
     * nothing.
     */
    @Test
    void undecidedDivergenceBlocksWritesUntilAllMembersAgree() throws Exception {
        int victim = cluster.follower();
        Path database = temp.resolve("n" + victim + "/db/quorlite.db");
        put(cluster.member(victim), "before", "1");
        cluster.awaitEqual();
        cluster.close();
        Path kept = Files.copy(database, temp.resolve("kept.db"));
        change(database);
        cluster.startAll();
        MemberStore sound = cluster.member((victim + 1) % LoopbackCluster.SIZE);
        long revision = put(sound, "after", "1");
        // without the third member's hashes, the leader would at first name the wrong member
        await(
                "the write on all members",
                () -> cluster.members().stream()
                        .allMatch(member -> member.status().revision() >= revision));
        for (MemberStore member : cluster.members()) {
            if (!member.status().replication().isLeader()) {
                get(DatastoreAccess.node(member).integrity().check().reportToLeader());
            }
        }

        await("alarm", () -> {
            tick();
            return sound.alarms().isRaised(Alarm.Type.CORRUPT);
        });
        assertThat(sound.alarms().all())
                .containsExactly(
                        new Alarm(cluster.member(victim).status().replication().memberId(), Alarm.Type.CORRUPT));
        assertThat(FailureKinds.kindOf(sound.put(Op.Put.of(Bytes.utf8("a"), Bytes.utf8("b")))))
                .isEqualTo(DatastoreException.Kind.CORRUPT);
        assertThat(cluster.members()).noneMatch(member -> member.counts().isDamaged());

        cluster.stop(victim);
        Files.copy(kept, database, StandardCopyOption.REPLACE_EXISTING);
        cluster.start(victim);

        awaitNoAlarms();
        put(sound, "at last", "1");
        cluster.awaitEqual();
    }

    @Test
    void removingDivergedMemberClearsAlarmAndAllowsRejoin() throws Exception {
        try (GrowingCluster two = new GrowingCluster(temp.resolve("growing"), settings -> {})) {
            MemberStore first = two.start("n1");
            MemberStore second = two.addVoter("n2", 2);
            await("the cluster's version", () -> second.version().isAtLeast(0, Release.THIS.minor()));
            put(first, "before", "1");
            two.stop("n2");
            change(two.directory("n2").resolve("db/quorlite.db"));
            MemberStore other = two.start("n2");
            put(first, "after", "1");
            await("alarm", () -> {
                tick(List.of(first, other));
                return first.alarms().isRaised(Alarm.Type.CORRUPT);
            });

            GrowingCluster.retried(() -> {
                two.change(members -> members.remove(2));
                return true;
            });
            two.stop("n2");

            await("end of the alarm", () -> {
                tick(List.of(first));
                return first.alarms().all().isEmpty();
            });
            two.addVoter("n3", 3);
            put(first, "at last", "1");
            two.awaitEqual();
        }
    }

    private static void awaitNoAlarms() throws Exception {
        await("end of all alarms", () -> {
            tick();
            return cluster.members().stream()
                    .allMatch(member -> member.alarms().all().isEmpty());
        });
    }

    private static void tick() {
        tick(cluster.members());
    }

    /** Runs the members' periodic scrub and hash check immediately. */
    private static void tick(List<MemberStore> members) {
        for (MemberStore member : members) {
            DatastoreAccess.node(member).integrity().scrub().scheduleSlice();
            DatastoreAccess.node(member).integrity().check().tick();
        }
    }

    /** Waits until another member sees the victim's CORRUPT alarm, and then until the alarm clears. */
    private static void awaitRebuilt(int victim) throws Exception {
        long id = cluster.member(victim).status().replication().memberId();
        Alarm corrupt = new Alarm(id, Alarm.Type.CORRUPT);
        MemberStore other = cluster.member((victim + 1) % LoopbackCluster.SIZE);
        await("alarm", () -> {
            tick();
            return other.alarms().all().contains(corrupt);
        });
        await("end of the alarm", () -> other.alarms().all().isEmpty());
        assertThat(cluster.member(victim).status().alarms()).isEmpty();
        assertThat(cluster.member(victim).terminated()).isNotDone();
    }

    private static void requireAll(List<String> acknowledged, List<String> refused) throws Exception {
        cluster.awaitEqual();
        List<String> there =
                get(cluster.member(0).range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)).kvs().stream()
                        .map(kv -> new String(kv.key().unsafeArray(), StandardCharsets.UTF_8))
                        .toList();
        assertThat(there).containsAll(acknowledged);
        assertThat(refused).doesNotContainAnyElementsOf(there);
        await(
                "equal running hashes",
                () -> cluster.members().stream()
                                .map(store ->
                                        DatastoreAccess.node(store).state().position())
                                .map(position -> position.appliedIndex() + " " + position.stateHash())
                                .distinct()
                                .count()
                        == 1);
    }

    /**
     * Flips a bit in every occurrence of the string, because a page that was split still holds stale copies of moved
     * rows.
     */
    private static void flip(Path file, String inside) throws IOException {
        String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        assertThat(content).as("the value in the file").contains(inside);
        try (RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
            for (int at = content.indexOf(inside); at >= 0; at = content.indexOf(inside, at + 1)) {
                raw.seek(at);
                raw.write(content.charAt(at) ^ 4);
            }
        }
    }

    private static void change(Path file) throws IOException {
        try (SqliteStore store = SqliteStore.open(file, 1, failure -> {})) {
            StorePosition position = store.position();
            LeaseTable leases = new LeaseTable();
            store.restoreLeases(leases::grant, (key, lease) -> leases.attach(lease, key));
            KvStateMachine machine = KvStateMachine.over(
                    store.keySpace(),
                    store,
                    store,
                    store,
                    leases,
                    SystemTable.of(store.takeRecords()),
                    position.stateHash());
            diverge(store, machine);
        }
    }

    /**
     * Makes the member diverge as a bug or a memory error would: all row checksums are valid, but the state differs.
     */
    private static void diverge(Store store, KvStateMachine machine) {
        StorePosition position = store.position();
        store.begin();
        machine.apply(new Command.LeaseGrant(NEVER_GRANTED, 3600));
        store.commit(position.appliedIndex(), position.appliedTerm(), machine.stateHash());
    }

    @Test
    void upToDateMemberRepairsTwoMembersCorruptAtStartup() throws Exception {
        int healthy = cluster.leader();
        List<Integer> corrupt = List.of((healthy + 1) % LoopbackCluster.SIZE, (healthy + 2) % LoopbackCluster.SIZE);
        String key = "a key that is corrupted on two members";
        put(cluster.member(healthy), key, "1");
        cluster.awaitEqual();
        for (int member : corrupt) {
            await(
                    "member " + member + " to catch up",
                    () -> cluster.member(member).status().appliedIndex()
                            == cluster.member(healthy).status().appliedIndex());
            cluster.stop(member);
        }
        // The healthy member forgets the hash of the others' last entry, as it does after some more entries.
        DatastoreAccess.node(cluster.member(healthy)).integrity().trail().restart(1, 0);
        List<CompletableFuture<MemberStore>> starts = new ArrayList<>();
        for (int member : corrupt) {
            flip(temp.resolve("n" + member + "/db/quorlite.db"), key);
            starts.add(CompletableFuture.supplyAsync(() -> startUnchecked(member), task -> new Thread(task).start()));
        }

        for (CompletableFuture<MemberStore> start : starts) {
            assertThat(DatastoreAccess.node(get(start)).state().isCorrupt()).isFalse();
        }
        cluster.awaitEqual();
    }

    private static MemberStore startUnchecked(int member) {
        try {
            return cluster.start(member);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
