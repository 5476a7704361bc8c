package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorlite.backup.Backup;
import io.quorlite.backup.RestoreOptions;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.EtcdServerConfig;
import io.quorlite.etcd.internal.ServerHostSettings;
import io.quorlite.etcd.internal.auth.AccessConfig;
import io.quorlite.etcd.internal.auth.TokenSettings;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.auth.Permission;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AuthEnableRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleAddRequest;
import io.quorlite.etcd.proto.rpc.AuthRoleGrantPermissionRequest;
import io.quorlite.etcd.proto.rpc.AuthUserAddRequest;
import io.quorlite.etcd.proto.rpc.AuthUserGrantRoleRequest;
import io.quorlite.etcd.proto.rpc.CompactionRequest;
import io.quorlite.etcd.proto.rpc.DeleteRangeRequest;
import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.proto.rpc.LeaseLeasesRequest;
import io.quorlite.etcd.proto.rpc.LeaseTimeToLiveRequest;
import io.quorlite.etcd.proto.rpc.PutRequest;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RequestOp;
import io.quorlite.etcd.proto.rpc.TxnRequest;
import io.quorlite.etcd.proto.rpc.WatchCreateRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migration from and to etcd through snapshots preserves keys, uncompacted history and leases. */
@RealTime
@SafetyVerdict
@Full
class EtcdSnapshotTest {
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[] {0});

    /** A lease id with its highest bit set, which sorts last in etcd (unsigned) but first in Java (signed). */
    private static final long HIGH_LEASE = -5;

    private static final long LEASE = 77;

    @TempDir
    static Path folder;

    private static Path snapshot;
    private static List<String> facts;

    @BeforeAll
    static void save() throws Exception {
        assumeTrue(RealEtcd.hasSnapshotTool(), RealEtcd.MISSING);
        snapshot = folder.resolve("snapshot.db");
        try (RealEtcd etcd = RealEtcd.start(folder.resolve("etcd"));
                Peer peer = new Peer("etcd", etcd.port())) {
            write(peer);
            facts = facts(peer);
            assertThat(facts.get(facts.size() - 1)).contains("value 299"); // the watch received the events
            RealEtcd.run("etcdctl", "--endpoints=127.0.0.1:" + etcd.port(), "snapshot", "save", snapshot.toString());
        }
    }

    @Test
    void etcdSnapshotSurvivesRoundTripThroughBackup() throws Exception {
        Path backup = folder.resolve("backup.db");
        Path again = folder.resolve("again.db");

        Backup described = EtcdSnapshot.toBackup(snapshot, backup);
        EtcdSnapshot.write(backup, again);

        assertThat(RealEtcd.run("etcdutl", "snapshot", "status", again.toString(), "-w", "json"))
                .contains("\"revision\":" + described.revision() + ",");
        try (RealEtcd etcd = RealEtcd.restore(again, folder.resolve("etcd again"));
                Peer peer = new Peer("etcd again", etcd.port())) {
            assertThat(facts(peer)).isEqualTo(facts);
        }
    }

    @Test
    void etcdRestoresSnapshotThatEtcdctlSavedFromQuorlite() throws Exception {
        Path saved = folder.resolve("ours.db");
        List<String> ours;
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("ours")));
                RunningServer server = RunningServer.start(
                        store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
                Peer peer = new Peer("quorlite", server.port())) {
            peer.awaitReady(30);
            write(peer);
            ours = facts(peer);
            RealEtcd.run("etcdctl", "--endpoints=127.0.0.1:" + server.port(), "snapshot", "save", saved.toString());
            assertThat(RealEtcd.run("etcdutl", "snapshot", "status", saved.toString(), "-w", "json"))
                    .contains("\"revision\":" + store.status().revision() + ",");
        }

        try (RealEtcd etcd = RealEtcd.restore(saved, folder.resolve("etcd with ours"));
                Peer peer = new Peer("etcd", etcd.port())) {
            assertThat(facts(peer)).isEqualTo(ours);
        }
    }

    /** Users, passwords, permissions and the enabled state of authentication survive a migration to etcd and back. */
    @Test
    void usersSurviveMigrationToEtcdAndBack() throws Exception {
        Path saved = folder.resolve("with users.db");
        Path back = folder.resolve("with users, by etcd.db");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("with users")));
                RunningServer server = serve(store);
                Peer peer = new Peer("quorlite", server.port())) {
            peer.awaitReady(30);
            addUsers(peer);
            RealEtcd.run(
                    "etcdctl",
                    "--endpoints=127.0.0.1:" + server.port(),
                    "--user=root:secret",
                    "snapshot",
                    "save",
                    saved.toString());
        }
        try (RealEtcd etcd = RealEtcd.restore(saved, folder.resolve("etcd with users"));
                Peer peer = new Peer("etcd", etcd.port())) {
            checkUsers(peer);
            RealEtcd.run(
                    "etcdctl",
                    "--endpoints=127.0.0.1:" + etcd.port(),
                    "--user=root:secret",
                    "snapshot",
                    "save",
                    back.toString());
        }
        DatastoreConfig again = DatastoreConfig.inDirectory(folder.resolve("users again"));
        MemberStore.restore(back, again);
        try (MemberStore store = MemberStore.open(again);
                RunningServer server = serve(store);
                Peer peer = new Peer("quorlite again", server.port())) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            checkUsers(peer);
        }
    }

    private static RunningServer serve(MemberStore store) throws IOException {
        return RunningServer.start(
                store.direct(),
                EtcdServerConfig.builder().listen("127.0.0.1", 0).build(),
                ServerHostSettings.DEFAULT.withAccess(
                        new AccessConfig(TokenSettings.SIMPLE, 4, AccessConfig::commonName, false)));
    }

    private static void addUsers(Peer peer) {
        for (String user : List.of("root", "alice")) {
            peer.call(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setPassword("secret")
                    .build());
            peer.call(AuthRoleAddRequest.newBuilder().setName(user).build());
            peer.call(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(user)
                    .build());
        }
        peer.call(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("alice")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(Steps.key("a"))
                        .setRangeEnd(Steps.key("b")))
                .build());
        peer.call(AuthEnableRequest.getDefaultInstance());
    }

    private static void checkUsers(Peer peer) {
        Peer alice = peer.with(peer.login("alice", "secret"));
        assertThat(alice.call(put("a/1", "1").build())).startsWith("header");
        assertThat(alice.call(put("b", "1").build())).startsWith("PERMISSION_DENIED");
        assertThat(peer.call(put("a/1", "1").build())).startsWith("INVALID_ARGUMENT: etcdserver: user name is empty");
        assertThat(peer.with(peer.login("root", "secret")).call(put("b", "1").build()))
                .startsWith("header");
        assertThatThrownBy(() -> peer.login("alice", "another")).hasMessageContaining("authentication failed");
    }

    /** Writes the test data. It compacts at revision 9, which discards several versions. */
    private static void write(Peer peer) {
        peer.call(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(1_000).build());
        peer.call(LeaseGrantRequest.newBuilder().setID(HIGH_LEASE).setTTL(2_000).build());
        for (int i = 0; i < 8; i++) {
            peer.call(put("a", "value " + i).build());
        }
        peer.call(compact(9));
        peer.call(put("b", "x".repeat(300_000)).setLease(LEASE).build());
        peer.call(put("c", "").setLease(HIGH_LEASE).build());
        peer.call(delete("a"));
        peer.call(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", "again")))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("d", "1")))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("c")))
                .build());
        peer.call(put("d", "2").setLease(HIGH_LEASE).build());
        for (int i = 0; i < 300; i++) {
            peer.call(put("many/" + i % 100, "value " + i).build());
        }
        peer.call(delete("many/99"));
    }

    private static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(Steps.key(key)).setValue(ByteString.copyFromUtf8(value));
    }

    private static DeleteRangeRequest delete(String key) {
        return DeleteRangeRequest.newBuilder().setKey(Steps.key(key)).build();
    }

    private static CompactionRequest compact(long revision) {
        return CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
    }

    /**
     * Returns everything that a client can observe of the data of {@link #write}: reads at several revisions, leases
     * and watch events.
     */
    private static List<String> facts(Peer peer) throws InterruptedException {
        List<String> facts = new ArrayList<>();
        for (long revision : new long[] {0, 8, 9, 10, 12, 13, 14, 200}) {
            facts.add(peer.call(everything().setRevision(revision).build()));
        }
        facts.add(peer.call(LeaseLeasesRequest.getDefaultInstance()));
        for (long lease : new long[] {LEASE, HIGH_LEASE}) {
            Message request = LeaseTimeToLiveRequest.newBuilder()
                    .setID(lease)
                    .setKeys(true)
                    .build();
            facts.add(peer.call(request));
        }
        try (WatchTranscript watches = new WatchTranscript(peer)) {
            watches.create(WatchCreateRequest.newBuilder()
                    .setKey(EVERYTHING)
                    .setRangeEnd(EVERYTHING)
                    .setStartRevision(10)
                    .setPrevKv(true)
                    .setWatchId(1)
                    .build());
            watches.awaitRevision(1, peer.revision());
            facts.add(watches.text());
        }
        return facts;
    }

    private static RangeRequest.Builder everything() {
        return RangeRequest.newBuilder().setKey(EVERYTHING).setRangeEnd(EVERYTHING);
    }

    /**
     * Compares the first requests after a restore with those to an etcd that restored the same snapshot with the same
     * bump.
     */
    @Test
    void requestsAtTheRestoredRevisionMatchEtcd() throws Exception {
        long bump = 5_000_000;
        Path etcdFolder = folder.resolve("etcd bumped");
        RealEtcd.run(
                "etcdutl",
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir",
                etcdFolder.resolve("data").toString(),
                "--bump-revision",
                Long.toString(bump),
                "--mark-compacted");
        List<String> expected;
        try (RealEtcd etcd = RealEtcd.start(etcdFolder);
                Peer peer = new Peer("etcd", etcd.port())) {
            expected = boundaryFacts(peer);
        }

        DatastoreConfig fresh = DatastoreConfig.inDirectory(folder.resolve("bumped"));
        MemberStore.restore(snapshot, fresh, 0, bump);
        try (MemberStore store = MemberStore.open(fresh)) {
            assertThat(boundaryFacts(store)).as("a new cluster").isEqualTo(expected);
        }
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(folder.resolve("running")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            store.restoreCluster(snapshot, new RestoreOptions(true, false, bump, false), bytes -> {});
            assertThat(boundaryFacts(store)).as("a running cluster").isEqualTo(expected);
        }
    }

    private static List<String> boundaryFacts(MemberStore store) throws Exception {
        try (RunningServer server = serve(store);
                Peer peer = new Peer("quorlite", server.port())) {
            peer.awaitReady(30);
            return boundaryFacts(peer);
        }
    }

    /**
     * Returns the responses to reads, hashes and watches at the current revision and its neighbours, before and after a
     * write.
     */
    private static List<String> boundaryFacts(Peer peer) throws InterruptedException {
        long restored = peer.revision();
        List<String> responses = new ArrayList<>();
        try (WatchTranscript watches = new WatchTranscript(peer)) {
            for (int writes = 0; writes < 2; writes++) {
                for (long revision = restored - 1; revision <= restored + 1; revision++) {
                    watches.create(BoundarySteps.watch(revision).setPrevKv(true).build());
                    responses.add(peer.call(BoundarySteps.range(revision)));
                    responses.add(peer.call(BoundarySteps.hash(revision)));
                }
                watches.awaitCreations();
                watches.awaitCancelled(3L * writes);
                responses.add(peer.call(BoundarySteps.put("a")));
            }
            for (long watch : new long[] {1, 2, 4, 5}) {
                watches.awaitRevision(watch, restored + 2);
            }
            responses.add(watches.text());
        }
        responses.add(peer.call(AlarmRequest.getDefaultInstance()));
        return responses;
    }

    /** The store continues at a higher revision, as after any restore, but the keys keep their own revisions. */
    @Test
    void restoresKeysAndLeasesFromEtcdSnapshot() throws Exception {
        DatastoreConfig config = DatastoreConfig.builder(folder.resolve("node")).build();
        MemberStore.restore(snapshot, config);

        try (MemberStore store = MemberStore.open(config)) {
            List<KeyValue> keys = store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE)
                    .join()
                    .kvs();
            assertThat(keys).hasSize(102);
            assertThat(facts.get(0))
                    .contains("count: 102", "create_revision: " + keys.get(0).createRevision());
            assertThat(store.leaseTimeToLive(HIGH_LEASE, true).join().keys()).hasToString("[d]");
        }
    }
}
