package io.quorlite.internal.health;

import static io.quorlite.datastore.FailureKinds.kindOf;
import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.concurrent.NodeThreads;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.node.ReplicationFactory;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The member's clock stands still, so a write rate never recovers and its waits are exact. */
@Timeout(120)
@RealTime
@Full
class PrefixQuotasTest {
    private static final long STORAGE_BYTES = 1 << 20;

    /** The envelope of a Kubernetes object whose metadata has a name and a deletionTimestamp. */
    private static final String TERMINATING = "k8s\0\n\0\22\11\n\7\n\1aJ\2\10\1";

    private static final String ALIVE = "k8s\0\n\0\22\11\n\7\n\1aB\2\10\1"; // with a creationTimestamp

    @TempDir
    Path temp;

    private final List<ScheduledExecutorService> timers = new ArrayList<>();
    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = open("n1", RaftLog::create);
    }

    private MemberStore open(String name, ReplicationFactory replication) throws Exception {
        MemberEnvironment real = MemberEnvironment.REAL;
        return DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve(name))
                        .name(name)
                        .quotaBytes(STORAGE_BYTES)
                        .build(),
                replication,
                new MemberEnvironment(
                        () -> 0,
                        real.random(),
                        (member, readThreads) -> {
                            NodeThreads threads = real.threads().start(member, readThreads);
                            timers.add(threads.timer());
                            return threads;
                        },
                        real.stores(),
                        real.volumes(),
                        real.heap()));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void historyOfOneKeyFillsTheQuotaUntilACompaction() throws Exception {
        set(store, "/a/", 1_000, 0, 0);
        for (int i = 0; i < 5; i++) {
            get(store.put(put("/a/k", 200)));
        }

        assertThatThrownBy(() -> get(store.put(put("/a/k", 68))))
                .hasMessageContaining(
                        "the prefix /a/ has reached its quota of 1000 bytes: its keys and their history take 1000");
        get(store.put(put("/b/k", 200)));
        get(store.compact(store.revision(), true));
        assertThat(usage(store, "/a/")).isEqualTo(new SpaceUsage(1, 1, 200));
        get(store.put(put("/a/k", 800)));
    }

    @Test
    void writeAboveBothQuotasRaisesNoAlarm() throws Exception {
        set(store, "/a/", 1_000, 0, 0);

        assertThat(kindOf(store.put(put("/a/k", (int) STORAGE_BYTES)))).isEqualTo(Kind.NO_SPACE);
        assertThat(store.status().alarms()).isEmpty();

        assertThat(kindOf(store.put(put("/b/k", (int) STORAGE_BYTES)))).isEqualTo(Kind.NO_SPACE);
        assertThat(store.status().alarms()).isNotEmpty();
    }

    @Test
    void keyLimitAdmitsUpdatesAndADeletionFreesAKeyAtOnce() throws Exception {
        get(store.put(put("/a/1", 100)));
        set(store, "/a/", 0, 2, 0);
        get(store.put(put("/a/2", 100)));

        assertThatThrownBy(() -> get(store.put(put("/a/3", 100)))).hasMessageContaining("quota of 2 keys");
        get(store.put(put("/a/2", 100)));
        get(store.delete(delete("/a/1")));
        get(store.put(put("/a/3", 100)));
    }

    @Test
    void everyEnclosingQuotaApplies() throws Exception {
        set(store, "/a/", 0, 3, 0);
        set(store, "/a/events/", 0, 1, 0);
        get(store.put(put("/a/events/1", 100)));

        assertThatThrownBy(() -> get(store.put(put("/a/events/2", 100)))).hasMessageContaining("/a/events/ has");
        get(store.put(put("/a/pods/1", 100)));
        get(store.put(put("/a/", 100)));
        set(store, "/a/events/", 0, 10, 0);
        assertThatThrownBy(() -> get(store.put(put("/a/events/2", 100)))).hasMessageContaining("/a/ has");
        get(store.put(put("/a", 100)));
    }

    @Test
    void transactionCountsItsLargerBranchWithNestedTransactions() throws Exception {
        set(store, "/a/", 1_000, 0, 0);
        List<Op> large = List.of(put("/b/1", 600), put("/a/1", 600), new Op.Nested(Txn.of(put("/a/2", 600))));

        assertThat(kindOf(txn(new Txn(List.of(), large, List.of())))).isEqualTo(Kind.NO_SPACE);
        assertThat(kindOf(txn(new Txn(List.of(), List.of(), large)))).isEqualTo(Kind.NO_SPACE);
        assertThat(usage(store, "/b/")).isEqualTo(SpaceUsage.NONE);
        get(txn(new Txn(List.of(), List.of(put("/a/1", 600)), List.of(put("/a/2", 600)))));
    }

    @Test
    void putThatKeepsItsValueCountsThatValue() throws Exception {
        set(store, "/a/", 1_000, 0, 0);
        get(store.put(put("/a/k", 600)));

        assertThat(kindOf(store.put(new Op.Put(Bytes.utf8("/a/k"), Bytes.EMPTY, 0, false, true, false))))
                .isEqualTo(Kind.NO_SPACE);
    }

    @Test
    void concurrentWritesOnOneMemberDoNotExceedTheQuotaAndReleaseTheirReservations() throws Exception {
        set(store, "/a/", 10_000, 0, 0);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            writes.add(store.put(put("/a/" + i, 100)).handle((done, failure) -> true));
        }
        writes.forEach(CompletableFuture::join);

        long used = usage(store, "/a/").bytes();
        assertThat(used).isBetween(100L, 10_000L);
        set(store, "/a/", used + 200, 0, 0);
        assertThat(kindOf(store.put(Op.Put.of(Bytes.utf8("/a/k"), Bytes.EMPTY, 404))))
                .isEqualTo(Kind.LEASE_NOT_FOUND);
        get(store.put(put("/a/k", 200)));
    }

    @Test
    void deletionsAndCompactionPassAboveEveryLimit() throws Exception {
        get(store.grantLease(7, 600));
        get(store.put(Op.Put.of(Bytes.utf8("c/leased"), Bytes.EMPTY, 7)));
        long guarded = get(store.put(put("c/guarded", 100))).revision();
        get(store.put(put("c/plain", 100)));
        set(store, "c", 1, 1, 1);
        assertThat(kindOf(store.put(put("c/new", 100)))).isEqualTo(Kind.NO_SPACE);

        get(store.delete(delete("c/plain")));
        get(txn(guarded("c/guarded", guarded, delete("c/guarded"))));
        get(store.revokeLease(7));
        Bytes claim = Bytes.utf8("compact_rev_key");
        get(txn(new Txn(
                List.of(Compare.number(claim, Compare.Target.VERSION, Compare.Relation.EQUAL, 0)),
                List.of(Op.Put.of(claim, Bytes.utf8("7"))),
                List.of(Op.Range.of(KeyRange.single(claim))))));
        get(store.compact(store.revision(), true));

        assertThat(usage(store, "c/")).isEqualTo(SpaceUsage.NONE);
    }

    @Test
    void leasesAndDeletionsOfKubernetesHaveLimitedReserves() throws Exception {
        set(store, "/a/", 10_000, 0, 0);
        get(store.put(put("/a/leases/x", 5_000)));
        get(store.put(put("/a/pods/xyz", 5_000)));

        assertThat(updates("/a/pods/xyz", ALIVE)).isZero();
        assertThat(updates("/a/pods/xyz", "{\"note\":\"\\\"deletionTimestamp\\\":\\\"\"}"))
                .isZero();
        assertThat(kindOf(txn(guarded("/a/leases/new", 0, put("/a/leases/new", 100)))))
                .isEqualTo(Kind.NO_SPACE);
        assertThat(updates("/a/leases/x", ALIVE)).isPositive();
        assertThat(usage(store, "/a/").bytes()).isBetween(10_900L, 11_000L);
        assertThat(updates("/a/pods/xyz", TERMINATING)).isPositive();
        assertThat(usage(store, "/a/").bytes()).isBetween(11_900L, 12_000L);

        set(store, "/a/", 11_500, 0, 0);
        assertThat(updates("/a/pods/xyz", "k8s:enc:aescbc:v1:")).isPositive();
        assertThat(usage(store, "/a/").bytes()).isBetween(12_550L, 12_650L);
        assertThat(updates("/a/pods/xyz", "{\"metadata\":{\"deletionTimestamp\":\"2027\"}}"))
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\37compressed", "k8s\0\32\4gzip", "k8s:cmp:v1:", "k8s\0\22\177truncated"})
    void unreadableObjectHasTheReserveOfAnEncryptedOne(String value) throws Exception {
        set(store, "/a/", 10_000, 0, 0);
        get(store.put(put("/a/pods/xyz", 10_000)));

        assertThat(updates("/a/pods/xyz", value)).isPositive();
        assertThat(usage(store, "/a/").bytes()).isBetween(10_900L, 11_000L);
    }

    @Test
    void writeRateDelaysOneSecondOfWritesAndRejectsTheRest() throws Exception {
        long lease = get(store.put(put("/a/leases/x", 100))).revision();
        set(store, "/a/", 0, 0, 5);
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            writes.add(store.put(put("/a/" + i, 100)));
        }

        get(txn(guarded("/a/leases/x", lease, put("/a/leases/x", 100))));
        get(store.put(put("/b/k", 100)));
        for (CompletableFuture<?> write : writes.subList(0, 10)) {
            get(write);
        }
        assertThat(kindOf(writes.get(10))).isEqualTo(Kind.OVERLOADED);
        assertThatThrownBy(() -> get(writes.get(11))).hasMessageContaining("quota of 5 writes per second");
    }

    @Test
    void writesThroughAnotherMemberUseUpTheRate() throws Exception {
        MemoryGroup group = new MemoryGroup(List.of(
                new Member(1, "m1", new PeerAddress("127.0.0.1", 1), false),
                new Member(2, "m2", new PeerAddress("127.0.0.1", 2), true)));
        try (MemberStore first = open("m1", (config, identity, directory) -> group.member(1));
                MemberStore second = open("m2", (config, identity, directory) -> group.member(2))) {
            set(first, "/a/", 0, 0, 1);
            get(first.put(put("/a/1", 100)));
            get(second.put(put("/a/2", 100)));
            get(first.put(put("/b/", 100)));

            assertThat(kindOf(first.put(put("/a/3", 100)))).isEqualTo(Kind.OVERLOADED);
        }
    }

    @Test
    void frequentErrorsOfAFullQuotaAreDelayed() throws Exception {
        set(store, "/a/", 1, 0, 0);
        for (int i = 0; i < 5; i++) {
            assertThat(store.put(put("/a/k", 100))).isCompletedExceptionally();
        }
        CompletableFuture<Void> release = new CompletableFuture<>();
        var unused = timers.get(0).submit(release::join);
        CompletableFuture<?> delayed = store.put(put("/a/k", 100));
        boolean doneWithoutTimer = delayed.isDone();
        release.complete(null);

        assertThat(doneWithoutTimer).isFalse();
        assertThat(kindOf(delayed)).isEqualTo(Kind.NO_SPACE);
    }

    @Test
    void closingFailsTheWaitingWrites() throws Exception {
        set(store, "/a/", 0, 0, 1);
        get(store.put(put("/a/1", 100)));
        CompletableFuture<?> waiting = store.put(put("/a/2", 100));

        store.close();

        assertThat(waiting).isDone();
    }

    @Test
    void callerWithoutPermissionIsDeniedAndUsesNoneOfTheRate() throws Exception {
        for (AuthChange change : List.of(
                AuthChange.addUser("root", "root's"),
                AuthChange.grantRole("root", "root"),
                AuthChange.addUser("bob", "bob's"),
                AuthChange.enable())) {
            get(store.client(Caller.HOST).accounts().change(change));
        }
        StoreClient bob = store.client(
                new Caller.User("bob", get(store.logins().credentials("bob")).revision()));
        set(store, "/a/", 100, 0, 1);

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> get(bob.put(put("/a/k", 200)))).hasCauseInstanceOf(AuthException.class);
        }
        get(store.put(put("/a/k", 100)));
    }

    @Test
    void exemptCallerAndRemovedQuotaAreNotLimited() throws Exception {
        PrefixQuota quota = set(store, "/a/", 1, 0, 0);
        get(store.system().commit(SystemTxn.put(PrefixQuota.RECORDS + "?", Bytes.EMPTY))); // not a quota
        assertThat(kindOf(store.client(Caller.HOST).put(put("/a/k", 100)))).isEqualTo(Kind.NO_SPACE);
        get(store.client(PrefixQuotas.EXEMPT).put(put("/a/k", 100)));

        get(store.system().commit(new SystemTxn(List.of(), List.of(new SystemTxn.Change(quota.recordName(), null)))));

        get(store.put(put("/a/k", 100)));
    }

    @Test
    void usageAndQuotasAreRightAfterASnapshotARestartAndBothKindsOfRestore() throws Exception {
        Path backup = temp.resolve("backup.db");
        try (LoopbackCluster cluster = new LoopbackCluster(
                        temp.resolve("cluster"),
                        config -> config.snapshotEntries(20).logTailEntries(5))
                .startAll()) {
            int lagging = cluster.follower();
            MemberStore leader = cluster.member(cluster.leader());
            set(leader, "/a/", 1_000_000, 0, 0);
            cluster.awaitEqual();
            cluster.stop(lagging);
            set(leader, "/a/", 10_000, 0, 0);
            for (int i = 0; i < 100; i++) {
                get(leader.put(put("/a/" + i % 10, 100)));
            }
            for (MemberStore member : cluster.members()) {
                get(member.compactLog());
            }
            for (int run = 0; run < 2; run++) { // installs a snapshot, then restarts
                MemberStore member = cluster.start(lagging);
                cluster.awaitEqual();
                get(member.put(put("/b/", 100))); // is applied after the member has reloaded its quotas
                assertThat(usage(member, "/a/")).isEqualTo(new SpaceUsage(10, 100, 10_000));
                assertThat(kindOf(member.put(put("/a/0", 100)))).isEqualTo(Kind.NO_SPACE);
                cluster.stop(lagging);
            }
            cluster.start(lagging);
            leader.backup(backup);
            get(leader.delete(delete("/a/0")));
            set(leader, "/a/", 1_100, 0, 0);

            leader.restoreCluster(backup, false, bytes -> {});

            get(leader.put(put("/b/", 100)));
            get(leader.compact(leader.revision(), true));
            cluster.awaitEqual();
            for (MemberStore member : cluster.members()) {
                Polling.await("the sweep", () -> usage(member, "/a/").equals(new SpaceUsage(10, 10, 1_000)));
                assertThatThrownBy(() -> get(member.put(put("/a/0", 101)))).hasMessageContaining("quota of 1100 bytes");
            }
        }
        DatastoreConfig fresh = DatastoreConfig.inDirectory(temp.resolve("fresh"));
        MemberStore.restore(backup, fresh);
        try (MemberStore restored = MemberStore.open(fresh)) {
            Polling.await("the sweep", () -> usage(restored, "/a/").equals(new SpaceUsage(10, 10, 1_000)));
            assertThatThrownBy(() -> get(restored.put(put("/a/0", 9_001))))
                    .hasMessageContaining("quota of 10000 bytes");
        }
    }

    /** Updates a key as kube-apiserver does until the quota rejects that, and returns the number of updates. */
    private int updates(String key, String value) throws Exception {
        Op.Put put = Op.Put.of(Bytes.utf8(key), Bytes.utf8(value));
        for (int done = 0; done < 100; done++) {
            long revision = get(store.range(Op.Range.of(KeyRange.single(put.key())), ReadLevel.LINEARIZABLE))
                    .kvs()
                    .get(0)
                    .modRevision();
            CompletableFuture<?> update = txn(guarded(key, revision, put));
            if (get(update.handle((result, failure) -> failure != null))) {
                assertThat(kindOf(update)).isEqualTo(Kind.NO_SPACE);
                return done;
            }
        }
        throw new AssertionError("the updates of " + key + " have no limit");
    }

    private static Txn guarded(String key, long revision, Op op) {
        return new Txn(
                List.of(Compare.modRevision(Bytes.utf8(key), revision)),
                List.of(op),
                List.of(Op.Range.of(KeyRange.single(Bytes.utf8(key)))));
    }

    private CompletableFuture<?> txn(Txn txn) {
        return store.txn(txn, ReadLevel.LINEARIZABLE);
    }

    /** Returns a put whose version counts {@code bytes}. */
    private static Op.Put put(String key, int bytes) {
        return Op.Put.of(Bytes.utf8(key), Bytes.wrap(new byte[bytes - 64 - key.length()]));
    }

    private static Op.DeleteRange delete(String key) {
        return new Op.DeleteRange(KeyRange.single(Bytes.utf8(key)), false);
    }

    private static SpaceUsage usage(MemberStore member, String prefix) {
        return member.prefixQuotas().usage(Bytes.utf8(prefix));
    }

    private static PrefixQuota set(MemberStore member, String prefix, long bytes, long keys, long writesPerSecond)
            throws Exception {
        PrefixQuota quota = new PrefixQuota(Bytes.utf8(prefix), bytes, keys, writesPerSecond);
        get(member.system().commit(SystemTxn.put(quota.recordName(), quota.recordValue())));
        return quota;
    }
}
