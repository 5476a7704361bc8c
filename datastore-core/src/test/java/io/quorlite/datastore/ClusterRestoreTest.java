package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.BackupFacts;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.RestorePlan;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests restoring a backup into a running cluster. */
@Timeout(120)
@RealTime
@SafetyVerdict
@Full
class ClusterRestoreTest {
    @TempDir
    Path temp;

    private Path file;
    private LoopbackCluster cluster;

    @BeforeEach
    void start() throws Exception {
        file = temp.resolve("backup.db");
        cluster = new LoopbackCluster(temp, config -> {}).startAll();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void restoreReplacesDataOnAllMembersAndKeepsSystemRecords() throws Exception {
        MemberStore asked = cluster.member(cluster.follower());
        put(asked, "a", "1");
        get(asked.grantLease(7, 1_000));
        get(asked.put(new Op.Put(Bytes.utf8("leased"), Bytes.utf8("1"), 7, false, false, false)));
        List<KeyValue> keys = keys(asked);
        long revision = asked.backup(file).revision();
        put(asked, "a", "2");
        long seen = put(asked, "later", "1");
        get(asked.grantLease(8, 1_000));
        get(asked.system().commit(SystemTxn.put("kept", Bytes.utf8("1"))));
        RecordingSink sink = new RecordingSink();

        try (WatchStream watches = cluster.member(cluster.leader()).watch(sink)) {
            watches.create(WatchRequest.of(KeyRange.all(), seen));
            sink.awaitEvents(1); // the watch has caught up now

            long restored = asked.restoreCluster(file, false, bytes -> {});

            assertThat(restored).isGreaterThanOrEqualTo(revision + BackupFiles.REVISIONS_SKIPPED);
            assertThat(put(asked, "after", "1")).isEqualTo(restored + 1);
            List<WatchMessage> told =
                    sink.await(all -> all.stream().anyMatch(WatchMessage.Compacted.class::isInstance));
            assertThat(told)
                    .filteredOn(WatchMessage.Compacted.class::isInstance)
                    .extracting(message -> ((WatchMessage.Compacted) message).compactRevision())
                    .containsExactly(restored);
        }
        assertThat(keys(asked)).startsWith(keys.get(0)).hasSize(3).doesNotHaveDuplicates();
        assertThat(get(asked.leases())).containsExactly(7L);
        assertThat(get(asked.leaseTimeToLive(7, true)).keys()).containsExactly(Bytes.utf8("leased"));
        cluster.awaitEqual();
        cluster.awaitCompared(); // hashes from before the restore must not be compared
        for (MemberStore member : cluster.members()) {
            assertThat(member.system().get("kept")).isPresent();
            assertThat(member.system().list("restore/")).isEmpty();
        }
        assertThat(FailureKinds.kindOf(asked.range(Op.Range.of(KeyRange.all(), seen, 0), ReadLevel.LINEARIZABLE)))
                .isEqualTo(Kind.COMPACTED);
    }

    @Test
    void eachMemberKeepsRestorableBackupOfReplacedData() throws Exception {
        MemberStore asked = cluster.member(0);
        put(asked, "a", "1");
        asked.backup(file);
        put(asked, "later", "1");
        List<KeyValue> before = keys(asked);

        long restored = asked.restoreCluster(file, false, bytes -> {});

        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            Path former = temp.resolve("n" + member).resolve("db").resolve("before-" + restored + ".db");
            await("a backup of what was there", () -> Files.exists(former));
            BackupFiles.verify(former);
        }
        Path former = temp.resolve("n2").resolve("db").resolve("before-" + restored + ".db");
        long again = asked.restoreCluster(former, false, bytes -> {});
        assertThat(again).isGreaterThan(restored + (1 << 20));
        assertThat(keys(asked)).isEqualTo(before);

        for (int more = 1; more < PreRestoreData.KEPT_MAX; more++) {
            asked.restoreCluster(file, false, bytes -> {});
        }
        await("no more than are kept", () -> Files.notExists(former));
        cluster.awaitEqual();
    }

    @Test
    void memberThatWasDownDuringRestoreCatchesUp() throws Exception {
        MemberStore asked = cluster.member(cluster.leader());
        put(asked, "a", "1");
        asked.backup(file);
        put(asked, "later", "1");
        await("the cluster's version", () -> asked.version().isAtLeast(0, Release.THIS.minor()));
        int away = cluster.follower();
        cluster.stop(away);

        assertThatThrownBy(() -> asked.restoreCluster(file, false, bytes -> {}))
                .isInstanceOf(DatastoreException.class)
                .hasMessageContaining("no response from n" + away)
                .hasMessageContaining("nothing was changed");
        assertThat(keys(asked)).hasSize(2);
        asked.restoreCluster(file, true, bytes -> {});
        get(asked.compactLog());
        cluster.start(away);

        cluster.awaitEqual();
        assertThat(keys(cluster.member(away))).extracting(KeyValue::key).containsExactly(Bytes.utf8("a"));
    }

    @Test
    void abortedRestoreLeavesNoStagedData() throws Exception {
        MemberStore asked = cluster.member(0);
        put(asked, "a", "1");
        asked.backup(file);
        long revision = put(asked, "later", "1");

        assertThatThrownBy(() -> asked.restoreCluster(file, false, bytes -> {
                    assertThat(asked.restoreProgress()).isPresent();
                    throw new IllegalStateException("the client is gone");
                }))
                .hasMessage("the client is gone");

        for (MemberStore member : cluster.members()) {
            await("an end of it", () -> member.restoreProgress().isEmpty());
        }
        assertThat(get(asked.checkLinearizable())).isEqualTo(revision);
        assertThat(keys(asked)).hasSize(2);
        cluster.awaitEqual();
    }

    @Test
    void restoreContinuesAfterLeaderFailure() throws Exception {
        int leader = cluster.leader();
        MemberStore asked = cluster.member(cluster.follower());
        put(asked, "a", "1");
        asked.backup(file);
        put(asked, "later", "1");

        asked.restoreCluster(file, false, bytes -> cluster.stop(leader)); // after the first chunk

        assertThat(keys(asked)).extracting(KeyValue::key).containsExactly(Bytes.utf8("a"));
        cluster.start(leader);
        cluster.awaitEqual();
    }

    @Test
    void restoresEtcdSnapshot() throws Exception {
        MemberStore asked = cluster.member(0);
        put(asked, "a", "1");
        List<KeyValue> before = keys(asked);
        try (FileChannel snapshot = asked.openEtcdSnapshot(ReadLevel.LINEARIZABLE);
                InputStream in = Channels.newInputStream(snapshot)) {
            Files.copy(in, file);
        }
        put(asked, "later", "1");

        asked.restoreCluster(file, false, bytes -> {});

        assertThat(keys(asked)).isEqualTo(before);
    }

    @Test
    void restoringBackupOfAnotherClusterRequiresForce() throws Exception {
        Path other = temp.resolve("other.db");
        DatastoreConfig alone = DatastoreConfig.inDirectory(temp.resolve("single"));
        try (MemberStore single = MemberStore.open(alone)) {
            await("a leader", () -> single.status().replication().isLeader());
            put(single, "theirs", "1");
            single.backup(other);
        }
        MemberStore asked = cluster.member(0);
        put(asked, "ours", "1");

        RestorePlan plan = asked.planRestore(BackupFiles.facts(other));
        assertThat(plan.sameCluster()).isFalse();
        assertThat(plan.currentKeys()).isEqualTo(1);
        assertThat(plan.silent()).isEmpty();
        assertThat(plan.obstacles()).isEmpty();
        assertThatThrownBy(() -> asked.restoreCluster(other, false, bytes -> {}))
                .hasMessageContaining("the backup is from another cluster; nothing was changed");
        assertThat(keys(asked)).extracting(KeyValue::key).containsExactly(Bytes.utf8("ours"));

        assertThat(asked.restoreCluster(other, true, bytes -> {})).isGreaterThanOrEqualTo(plan.revision());
        assertThat(keys(asked)).extracting(KeyValue::key).containsExactly(Bytes.utf8("theirs"));

        put(asked, "from three", "1");
        asked.backup(file);
        try (MemberStore single = MemberStore.open(alone)) {
            await("a leader", () -> single.status().replication().isLeader());
            single.restoreCluster(file, true, bytes -> {});
            assertThat(keys(single)).as("and back to one").isEqualTo(keys(asked));
        }
    }

    /** Otherwise a forced restore would treat members that lack disk space as merely unreachable, and proceed. */
    @Test
    void supersededPreflightFailsInsteadOfReportingMembersUnreachable() throws Exception {
        int away = cluster.follower();
        cluster.stop(away); // so that both preflights wait for this member
        List<MemberStore> asking = cluster.members();
        BackupFacts backup = new BackupFacts(0, 1, 1, 2);
        CompletableFuture<RestorePlan> first =
                CompletableFuture.supplyAsync(() -> asking.get(0).planRestore(backup));
        await(
                "answers to the first",
                () -> asking.get(1).system().list("restore/answer/").size() == 2);

        assertThat(asking.get(1).planRestore(backup).silent()).containsExactly("n" + away);

        assertThat(FailureKinds.kindOf(first)).isEqualTo(Kind.OVERLOADED);
        await(
                "nothing left of it",
                () -> asking.get(1).system().list("restore/").isEmpty());
    }

    @Test
    void corruptOrOversizedBackupChangesNothing() throws Exception {
        MemberStore asked = cluster.member(0);
        put(asked, "a", "1");
        asked.backup(file);
        long revision = put(asked, "later", "1");

        cluster.member(1).quotaBytes(1);
        assertThatThrownBy(() -> asked.restoreCluster(file, true, bytes -> {}))
                .isInstanceOf(DatastoreException.class)
                .hasMessageContaining("n1 has a quota of 1 bytes");
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
        assertThatThrownBy(() -> asked.restoreCluster(file, false, bytes -> {}))
                .hasMessageContaining("checksum mismatch");

        assertThat(get(asked.checkLinearizable())).isEqualTo(revision);
    }

    private static List<KeyValue> keys(MemberStore store) throws Exception {
        return get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                .kvs();
    }
}
