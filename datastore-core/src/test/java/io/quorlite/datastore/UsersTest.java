package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.AuthException.Kind;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.datastore.internal.auth.Permission;
import io.quorlite.datastore.internal.auth.Permission.Access;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import io.quorlite.watch.WatchStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication and permissions on two members that share an in-memory log. */
class UsersTest {
    private static final Bytes MINE = Bytes.utf8("alice/1");
    private static final Bytes OTHERS = Bytes.utf8("bob/1");
    private static final KeyRange MY_KEYS = KeyRange.prefix(Bytes.utf8("alice/"));

    @TempDir
    Path temp;

    private final MemoryGroup group = new MemoryGroup(List.of(
            new Member(1, "n1", new PeerAddress("127.0.0.1", 1), false),
            new Member(2, "n2", new PeerAddress("127.0.0.1", 2), true)));

    private MemberStore store;
    private MemberStore other;
    private StoreClient alice;

    @BeforeEach
    void start() throws Exception {
        store = open(1);
        other = open(2);
        change(AuthChange.addUser("root", "root's"));
        change(AuthChange.grantRole("root", "root"));
        change(AuthChange.addUser("alice", "alice's"));
        change(AuthChange.addRole("alice"));
        change(AuthChange.grantPermission("alice", own(Access.READWRITE)));
        change(AuthChange.grantRole("alice", "alice"));
        get(store.put(Op.Put.of(MINE, Bytes.utf8("before"))));
        change(AuthChange.enable());
        alice = login("alice");
    }

    private MemberStore open(long member) throws Exception {
        return DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve("n" + member))
                        .name("n" + member)
                        .build(),
                (config, identity, directory) -> group.member(member));
    }

    @AfterEach
    void stop() {
        other.close();
        store.close();
    }

    private void change(AuthChange change) throws Exception {
        get(store.client(Caller.HOST).accounts().change(change));
    }

    private static Permission own(Access access) {
        return new Permission(access, MY_KEYS.from(), Bytes.utf8("alice0"));
    }

    private StoreClient login(String user) throws Exception {
        long revision = get(store.logins().credentials(user)).revision();
        String token = get(store.logins().begin(user, revision));
        return store.client(get(store.logins().find(token)).orElseThrow());
    }

    @Test
    void userAccessesOnlyOwnKeysAndHostAccessesAll() throws Exception {
        get(alice.put(Op.Put.of(MINE, Bytes.utf8("1"))));
        assertThat(get(alice.range(Op.Range.of(MY_KEYS), ReadLevel.LINEARIZABLE))
                        .kvs())
                .hasSize(1);
        denied(alice.put(Op.Put.of(OTHERS, Bytes.utf8("1"))));
        denied(alice.range(Op.Range.of(KeyRange.all()), ReadLevel.SERIALIZABLE));
        denied(alice.compact(1, false));
        refused(Kind.USER_NAME_EMPTY, store.client(Caller.NOBODY).put(Op.Put.of(MINE, MINE)));
        refused(Kind.USER_NAME_EMPTY, other.client(Caller.NOBODY).delete(new Op.DeleteRange(MY_KEYS, false)));
        refused(Kind.USER_NAME_EMPTY, store.client(Caller.NOBODY).range(Op.Range.of(MY_KEYS), ReadLevel.LINEARIZABLE));

        get(store.put(Op.Put.of(OTHERS, Bytes.utf8("1"))));
        assertThat(get(other.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                        .kvs())
                .hasSize(2);
    }

    @Test
    void transactionNeedsPermissionForEveryOperationAndCompare() throws Exception {
        Op mine = Op.Put.of(MINE, Bytes.utf8("1"));
        Op read = Op.Range.of(KeyRange.single(OTHERS));
        Compare compare = Compare.modRevision(OTHERS, 0);

        get(alice.txn(new Txn(List.of(), List.of(mine), List.of()), ReadLevel.LINEARIZABLE));
        denied(alice.txn(new Txn(List.of(compare), List.of(mine), List.of()), ReadLevel.LINEARIZABLE));
        denied(alice.txn(new Txn(List.of(), List.of(mine), List.of(read)), ReadLevel.LINEARIZABLE));
        Txn inner = new Txn(List.of(), List.of(), List.of(Op.Put.of(OTHERS, MINE)));
        denied(alice.txn(new Txn(List.of(), List.of(mine, new Op.Nested(inner)), List.of()), ReadLevel.LINEARIZABLE));
        denied(alice.txn(Txn.of(read), ReadLevel.SERIALIZABLE));
        assertThat(store.revision()).isEqualTo(3); // only the first transaction wrote
    }

    /** Revoking a lease deletes its attached keys, so it needs permission for all of them. */
    @Test
    void leaseOperationsNeedPermissionForAllAttachedKeys() throws Exception {
        long own = get(alice.grantLease(7, 600)).id();
        get(alice.put(Op.Put.of(MINE, MINE, own)));
        get(alice.keepLeaseAlive(own));
        assertThat(get(alice.leases())).containsExactly(own);
        get(store.put(Op.Put.of(OTHERS, OTHERS, own)));

        denied(alice.keepLeaseAlive(own));
        denied(alice.revokeLease(own));
        denied(alice.put(Op.Put.of(MINE, MINE, own)));
        denied(alice.leaseTimeToLive(own, true));
        denied(alice.leases());
        assertThat(get(alice.leaseTimeToLive(own, false)).grantedTtlSeconds()).isEqualTo(600);
    }

    @Test
    void tokenIsValidOnEveryMemberUntilPasswordChanges() throws Exception {
        String token = get(store.logins()
                .begin("alice", get(store.logins().credentials("alice")).revision()));

        Caller there = get(other.logins().find(token)).orElseThrow();
        get(other.client(there).put(Op.Put.of(MINE, MINE)));
        assertThat(get(other.logins().find("another"))).isEmpty();

        change(AuthChange.changePassword("alice", "new"));
        refused(Kind.AUTH_OLD_REVISION, other.client(there).put(Op.Put.of(MINE, MINE)));
        refused(Kind.AUTH_OLD_REVISION, store.logins().begin("alice", 3));
    }

    @Test
    void onlyRootAdministersUsersButUserReadsOwnRoles() throws Exception {
        denied(alice.accounts().change(AuthChange.grantRole("alice", "root")));
        denied(alice.accounts().all());
        assertThat(get(alice.accounts().rolesOf("alice"))).containsExactly("alice");
        assertThat(get(alice.accounts().permissionsOf("alice"))).hasSize(1);
        denied(alice.accounts().rolesOf("root"));
        denied(alice.accounts().permissionsOf("root"));

        get(login("root").accounts().change(AuthChange.grantRole("alice", "root")));
        get(alice.accounts().all());
    }

    @Test
    void appliesAllConcurrentUserChanges() throws Exception {
        List<CompletableFuture<Void>> changes = IntStream.range(0, 50)
                .mapToObj(number -> "user" + number)
                .map(name -> other.client(Caller.HOST).accounts().change(AuthChange.addUser(name, null)))
                .toList();
        for (CompletableFuture<Void> change : changes) {
            get(change);
        }

        assertThat(get(store.client(Caller.HOST).accounts().all()).users())
                .hasSize(52)
                .contains("alice", "root", "user0", "user49");
    }

    /** A watch sink that records denials as {@code id: kind} and events as their keys. */
    private static final class RecordingWatchSink implements io.quorlite.watch.WatchSink {
        final BlockingQueue<String> said = new LinkedBlockingQueue<>();

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void deliver(WatchMessage message) {
            if (message instanceof WatchMessage.Events events) {
                events.events()
                        .forEach(event -> said.add(event.event().kv().key().toString()));
            }
        }

        @Override
        public void denied(long watchId, RuntimeException reason, long revision) {
            said.add(watchId + ": " + ((AuthException) reason).kind());
        }

        @Override
        public void fail(Throwable cause) {
            said.add("over: " + ((AuthException) cause).kind());
        }

        String next() throws InterruptedException {
            return said.poll(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void revokingPermissionCancelsWatchBeforeLaterEvents() throws Exception {
        RecordingWatchSink heard = new RecordingWatchSink();
        try (WatchStream watch = alice.watch(heard)) {
            watch.create(WatchRequest.of(KeyRange.all(), 0));
            watch.create(WatchRequest.of(MY_KEYS, 0));
            watch.create(WatchRequest.of(KeyRange.single(MINE), 0));
            assertThat(heard.next()).isEqualTo("-1: PERMISSION_DENIED");
            change(AuthChange.grantPermission("alice", new Permission(Access.READ, MINE, Bytes.EMPTY)));

            change(AuthChange.revokePermission(
                    "alice", own(Access.READ).key(), own(Access.READ).rangeEnd()));
            get(store.put(Op.Put.of(Bytes.utf8("alice/2"), Bytes.utf8("secret"))));
            get(store.put(Op.Put.of(MINE, Bytes.utf8("1"))));

            assertThat(heard.next()).isEqualTo("0: PERMISSION_DENIED");
            assertThat(heard.next()).isEqualTo("alice/1");

            change(AuthChange.changePassword("alice", "new"));
            get(store.put(Op.Put.of(MINE, Bytes.utf8("2"))));
            assertThat(heard.next()).isEqualTo("alice/1");
            watch.create(WatchRequest.of(KeyRange.single(MINE), 0));
            assertThat(heard.next()).isEqualTo("-1: AUTH_OLD_REVISION");

            change(AuthChange.deleteUser("alice"));
            assertThat(heard.next()).isEqualTo("1: PERMISSION_DENIED");
        }
    }

    @Test
    void enablingAuthenticationClosesAnonymousWatch() throws Exception {
        change(AuthChange.disable());
        RecordingWatchSink heard = new RecordingWatchSink();
        try (WatchStream watch = store.client(Caller.NOBODY).watch(heard)) {
            watch.create(WatchRequest.of(KeyRange.all(), 0));
            get(store.client(Caller.NOBODY).put(Op.Put.of(MINE, Bytes.utf8("1"))));
            assertThat(heard.next()).isEqualTo("alice/1");

            change(AuthChange.enable());

            assertThat(heard.next()).isEqualTo("over: USER_NAME_EMPTY");
        }
    }

    @Test
    void permissionsSurviveRestart() throws Exception {
        other.close();
        other = open(2);

        denied(other.client(alice.caller()).put(Op.Put.of(OTHERS, OTHERS)));
        refused(Kind.USER_NAME_EMPTY, other.client(Caller.NOBODY).put(Op.Put.of(MINE, MINE)));
    }

    @Test
    void restoreIncludesUsers() throws Exception {
        Path backup = temp.resolve("backup");
        store.backup(backup);
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("restored"));
        MemberStore.restore(backup, config);

        try (MemberStore restored =
                DatastoreAccess.open(config, (settings, identity, directory) -> MemoryReplication.single())) {
            refused(Kind.USER_NAME_EMPTY, restored.client(Caller.NOBODY).put(Op.Put.of(MINE, MINE)));
            refused(Kind.AUTH_OLD_REVISION, restored.client(alice.caller()).put(Op.Put.of(MINE, MINE)));
            assertThat(get(restored.logins().credentials("alice")).password()).isEqualTo("alice's");
            assertThat(restored.system().list(""))
                    .allMatch(record -> record.name().matches("(auth|version)/.*"));
        }
    }

    private static void denied(CompletableFuture<?> call) {
        refused(Kind.PERMISSION_DENIED, call);
    }

    private static void refused(Kind kind, CompletableFuture<?> call) {
        assertThatThrownBy(() -> get(call))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        AuthException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
