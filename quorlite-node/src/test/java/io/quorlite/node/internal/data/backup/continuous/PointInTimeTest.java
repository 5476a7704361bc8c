package io.quorlite.node.internal.data.backup.continuous;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a random history on three members, and compares restores to its revisions with the data that the cluster had at
 * each of them.
 */
@Timeout(1200)
@RealTime
@SafetyVerdict
@Full
class PointInTimeTest {
    /** How often each step occurs in a history. */
    private static final int ROUNDS = 2;

    /**
     * The number of randomly chosen revisions that are restored, besides the first one after each step. The whole share
     * restores all.
     */
    private static final int SAMPLES = 10;

    private enum Step {
        LEASE,
        SQL_INSERT,
        SQL_LARGE_INSERT,
        SQL_CREATE_OR_DROP,
        COMPACTION,
        LEADER_CHANGE,
        UPLOADER_LOST,
        BASE_BACKUP,
        RESTORE
    }

    @TempDir
    Path temp;

    private final TreeMap<Long, ClientData> expected = new TreeMap<>(); // by revision
    private final TreeSet<Long> afterSteps = new TreeSet<>();

    @SuppressWarnings("NullAway.Init") // set by the test
    private Random random;

    @SuppressWarnings("NullAway.Init") // set by the test
    private LoopbackCluster cluster;

    @SuppressWarnings("NullAway.Init") // set by the test
    private UploadingMembers uploads;

    @SuppressWarnings("NullAway.Init") // set by the test
    private Path earlier;

    static long[] seeds() {
        return Seeds.take(1); // with JitterAgent, restoring all revisions of one history takes minutes
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restoreToAnyRevisionGivesTheDataOfThatRevision(long seed) throws Exception {
        random = new Random(seed);
        // the log is compacted every few entries, unless the backup retains it
        try (LoopbackCluster started = new LoopbackCluster(
                        temp, config -> config.snapshotEntries(20).logTailEntries(20));
                UploadingMembers members = new UploadingMembers(temp)) {
            cluster = started.startAll();
            uploads = members;
            runHistory();
            assertThat(uploads.chains().spans()).as("ranges without a gap").hasSize(1);
            assertThat(uploads.chains().bases()).hasSizeGreaterThan(ROUNDS);
        }
        List<Long> revisions = new ArrayList<>(expected.keySet());
        Collections.shuffle(revisions, random);
        afterSteps.addAll(Effort.isFull() ? revisions : revisions.subList(0, SAMPLES));
        for (long revision : afterSteps) {
            assertThat(uploads.restore(RecoveryPoint.atRevision(revision)))
                    .as("seed %d, revision %d", seed, revision)
                    .isEqualTo(expected.get(revision));
        }
        assertThat(uploads.restore(RecoveryPoint.LATEST))
                .isEqualTo(expected.lastEntry().getValue());
        assertThat(uploads.warnings).isEmpty();
    }

    private void runHistory() throws Exception {
        await(
                "page replication",
                () -> cluster.members().stream()
                        .allMatch(store -> store.version().isAtLeast(0, Release.THIS.minor())));
        createDatabase("app");
        earlier = temp.resolve("earlier-0.db");
        var unused = leader().backup(earlier);
        for (int member = 0; member < LoopbackCluster.SIZE; member++) {
            uploads.start("n" + member, cluster.member(member));
        }
        uploads.awaitUploaded(leader());
        List<Step> steps = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            steps.addAll(List.of(Step.values()));
        }
        Collections.shuffle(steps, random);
        for (Step step : steps) {
            run(step);
            afterSteps.add(writeKeys());
        }
        uploads.awaitUploaded(leader());
    }

    private void run(Step step) throws Exception {
        MemberStore leader = leader();
        switch (step) {
            case LEASE -> {
                long lease = 1 + random.nextInt(1_000_000);
                get(leader.grantLease(lease, 3_600));
                expect(get(leader.put(new Op.Put(key(), Bytes.utf8("leased"), lease, false, false, false)))
                        .revision());
                if (random.nextBoolean()) {
                    expect(get(leader.revokeLease(lease)));
                }
            }
            case SQL_INSERT -> ClientData.execute(leader, "app", "INSERT INTO t (v) VALUES (randomblob(100))");
            case SQL_LARGE_INSERT ->
                ClientData.execute(leader, "app", "INSERT INTO t (v) VALUES (randomblob(1500000))");
            case SQL_CREATE_OR_DROP -> {
                if (!get(leader.databases().drop("other"))) {
                    createDatabase("other");
                }
            }
            case COMPACTION -> get(leader.compact(leader.revision(), true));
            case LEADER_CHANGE -> {
                int next = cluster.follower();
                get(leader.transferLeadership(
                        cluster.member(next).status().replication().memberId()));
            }
            case UPLOADER_LOST -> loseUploader();
            case BASE_BACKUP -> takeBaseBackup();
            case RESTORE -> {
                Path next = temp.resolve("earlier-" + leader.revision() + ".db");
                var unused = leader.backup(next);
                expect(leader.restoreCluster(earlier, false, bytes -> {}));
                afterSteps.add(expected.lastKey());
                earlier = next;
            }
        }
    }

    /**
     * Stops the uploader with changes that it has not uploaded, and restarts its member after another member has
     * uploaded them.
     */
    private void loseUploader() throws Exception {
        uploads.awaitUploaded(leader());
        String node = uploads.status(leader()).node();
        int member = Integer.parseInt(node.substring(1));
        uploads.kill(node);
        var unused = writeKeys();
        cluster.stop(member);
        uploads.awaitUploaded(leader());
        uploads.start(node, cluster.start(member));
        cluster.awaitEqual();
    }

    /** Makes a base backup due, and changes keys and rows while it is taken. */
    private void takeBaseBackup() throws Exception {
        var unusedRevision = writeKeys();
        uploads.awaitUploaded(leader());
        int before = uploads.chains().bases().size();
        var unusedMillis = uploads.advance(Duration.ofDays(2));
        await("a base backup", () -> {
            ClientData.execute(leader(), "app", "INSERT INTO t (v) VALUES (randomblob(10))");
            expect(LoopbackCluster.put(leader(), "during", "the base backup"));
            return uploads.chains().bases().size() > before;
        });
    }

    /** Writes so many keys at once that some share a log entry. Returns the first revision. */
    private long writeKeys() throws Exception {
        MemberStore leader = leader();
        long before = get(leader.checkLinearizable());
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = random.nextBoolean() ? 3 : 40; i > 0; i--) {
            writes.add(
                    i > 1 && random.nextInt(5) == 0
                            ? leader.delete(new Op.DeleteRange(KeyRange.single(key()), false))
                            : leader.put(Op.Put.of(key(), Bytes.utf8("value " + random.nextInt()))));
        }
        for (CompletableFuture<?> write : writes) {
            get(write);
        }
        ClientData now = ClientData.of(leader);
        for (long revision = before + 1; revision <= leader.revision(); revision++) {
            expected.put(revision, new ClientData(ClientData.keysAt(leader, revision), now.leases(), now.rows()));
        }
        return before + 1;
    }

    private void expect(long revision) throws Exception {
        expected.put(revision, ClientData.of(leader()));
    }

    private void createDatabase(String name) throws Exception {
        get(leader().databases().create(name));
        ClientData.execute(leader(), name, "CREATE TABLE t (id INTEGER PRIMARY KEY, v BLOB)");
    }

    private Bytes key() {
        return Bytes.utf8("key-" + random.nextInt(30));
    }

    private MemberStore leader() throws Exception {
        return cluster.member(cluster.leader());
    }
}
