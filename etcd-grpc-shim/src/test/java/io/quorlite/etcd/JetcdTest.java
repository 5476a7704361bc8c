package io.quorlite.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that jetcd, etcd's Java client, works unchanged. */
@Timeout(60)
@RealTime
@SafetyVerdict
class JetcdTest {
    @TempDir
    Path folder;

    private MemberStore store;
    private RunningServer server;
    private Client client;

    @BeforeEach
    void start() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        server = RunningServer.start(
                store, EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
        client = Client.builder().endpoints("http://127.0.0.1:" + server.port()).build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        store.close();
    }

    @Test
    void putsGetsAndDeletes() throws Exception {
        KV kv = client.getKVClient();

        kv.put(bytes("a/1"), bytes("one")).get();
        kv.put(bytes("a/2"), bytes("two")).get();
        var both =
                kv.get(bytes("a/"), GetOption.builder().isPrefix(true).build()).get();
        var deleted = kv.delete(
                        bytes("a/"),
                        DeleteOption.builder().isPrefix(true).withPrevKV(true).build())
                .get();

        assertThat(both.getKvs())
                .extracting(found -> found.getValue().toString(UTF_8))
                .containsExactly("one", "two");
        assertThat(both.getHeader().getRevision()).isEqualTo(3);
        assertThat(deleted.getDeleted()).isEqualTo(2);
        assertThat(deleted.getPrevKvs()).hasSize(2);
        assertThat(kv.get(bytes("a/1")).get().getKvs()).isEmpty();
    }

    @Test
    void runsTransactions() throws Exception {
        KV kv = client.getKVClient();
        kv.put(bytes("balance"), bytes("10")).get();

        TxnResponse taken = kv.txn()
                .If(new Cmp(bytes("balance"), Cmp.Op.EQUAL, CmpTarget.value(bytes("10"))))
                .Then(Op.put(bytes("balance"), bytes("7"), PutOption.DEFAULT))
                .Else(Op.get(bytes("balance"), GetOption.DEFAULT))
                .commit()
                .get();
        TxnResponse refused = kv.txn()
                .If(new Cmp(bytes("balance"), Cmp.Op.EQUAL, CmpTarget.value(bytes("10"))))
                .Then(Op.put(bytes("balance"), bytes("4"), PutOption.DEFAULT))
                .Else(Op.get(bytes("balance"), GetOption.DEFAULT))
                .commit()
                .get();

        assertThat(taken.isSucceeded()).isTrue();
        assertThat(refused.isSucceeded()).isFalse();
        assertThat(refused.getGetResponses().get(0).getKvs().get(0).getValue().toString(UTF_8))
                .isEqualTo("7");
    }

    @Test
    void watchReceivesPastAndNewEvents() throws Exception {
        KV kv = client.getKVClient();
        kv.put(bytes("w"), bytes("before")).get();
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        WatchOption fromTheStart =
                WatchOption.builder().withRevision(2).withPrevKV(true).build();

        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(bytes("w"), fromTheStart, response -> events.addAll(response.getEvents()))) {
            kv.put(bytes("w"), bytes("after")).get();
            kv.delete(bytes("w")).get();

            assertThat(next(events).getKeyValue().getValue().toString(UTF_8)).isEqualTo("before");
            WatchEvent after = next(events);
            assertThat(after.getKeyValue().getValue().toString(UTF_8)).isEqualTo("after");
            assertThat(after.getPrevKV().getValue().toString(UTF_8)).isEqualTo("before");
            assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
        }
    }

    @Test
    void grantsRenewsAndRevokesLeases() throws Exception {
        long lease = client.getLeaseClient().grant(30).get().getID();
        client.getKVClient()
                .put(
                        bytes("leased"),
                        bytes("v"),
                        PutOption.builder().withLeaseId(lease).build())
                .get();

        LeaseKeepAliveResponse renewed =
                client.getLeaseClient().keepAliveOnce(lease).get();
        var known = client.getLeaseClient()
                .timeToLive(lease, LeaseOption.builder().withAttachedKeys().build())
                .get();
        client.getLeaseClient().revoke(lease).get();

        assertThat(renewed.getTTL()).isEqualTo(30);
        assertThat(known.getKeys()).containsExactly(bytes("leased"));
        assertThat(client.getKVClient().get(bytes("leased")).get().getKvs()).isEmpty();
    }

    @Test
    @Full
    void deletesTheKeysOfALeaseThatExpires() throws Exception {
        putForASecond("short-lived");
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        WatchOption fromTheStart = WatchOption.builder().withRevision(2).build();

        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(bytes("short-lived"), fromTheStart, response -> events.addAll(response.getEvents()))) {
            assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.PUT);
            assertThat(next(events).getEventType()).isEqualTo(WatchEvent.EventType.DELETE);
        }
    }

    /**
     * Puts a key with a one-second lease. On a busy machine the lease can expire before the put, so it retries with a
     * new lease.
     */
    private void putForASecond(String key) throws Exception {
        for (boolean done = false; !done; ) {
            long lease = client.getLeaseClient().grant(1).get().getID();
            PutOption leased = PutOption.builder().withLeaseId(lease).build();
            try {
                client.getKVClient().put(bytes(key), bytes("v"), leased).get();
                done = true;
            } catch (ExecutionException e) {
                assertThat(e).hasMessageContaining("requested lease not found");
            }
        }
    }

    @Test
    void enforcesPermissionsOfAuthenticatedUser() throws Exception {
        enableUsers();

        try (Client alice = login("alice");
                Client root = login("root")) {
            alice.getKVClient().put(bytes("a/1"), bytes("1")).get();
            assertThatThrownBy(() ->
                            alice.getKVClient().put(bytes("b"), bytes("1")).get())
                    .hasMessageContaining("permission denied");
            assertThat(alice.getAuthClient().userGet(bytes("alice")).get().getRoles())
                    .containsExactly("alice");
            BlockingQueue<String> heard = new LinkedBlockingQueue<>();
            try (Watch.Watcher watch = alice.getWatchClient()
                    .watch(
                            bytes("a/1"),
                            fromNextWrite(root),
                            Watch.listener(
                                    events -> heard.add(events.getEvents().size() + " events"),
                                    failure -> heard.add(String.valueOf(failure.getMessage()))))) {
                root.getKVClient().put(bytes("a/1"), bytes("2")).get();
                assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("1 events");

                root.getAuthClient()
                        .userRevokeRole(bytes("alice"), bytes("alice"))
                        .get();
                root.getKVClient().put(bytes("a/1"), bytes("3")).get();

                assertThat(heard.poll(30, TimeUnit.SECONDS)).contains("permission denied");
            }
            root.getAuthClient().authDisable().get();
        }
    }

    /** A password change invalidates the token, but not the existing watches. */
    @Test
    @Full
    void watchContinuesAfterPasswordChange() throws Exception {
        enableUsers();

        try (Client alice = login("alice");
                Client root = login("root")) {
            BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
            try (Watch.Watcher watch = alice.getWatchClient()
                    .watch(bytes("a/1"), fromNextWrite(root), response -> events.addAll(response.getEvents()))) {
                root.getKVClient().put(bytes("a/1"), bytes("1")).get();
                assertThat(next(events).getKeyValue().getValue()).isEqualTo(bytes("1"));

                root.getAuthClient()
                        .userChangePassword(bytes("alice"), bytes("changed"))
                        .get();
                root.getKVClient().put(bytes("a/1"), bytes("2")).get();

                assertThat(next(events).getKeyValue().getValue()).isEqualTo(bytes("2"));
            }
        }
    }

    /**
     * Returns options for a watch from the next revision. jetcd does not wait for a watch to be created, so a watch
     * without a start revision could miss the next write.
     */
    private static WatchOption fromNextWrite(Client root) throws Exception {
        long revision = root.getKVClient().get(bytes("a")).get().getHeader().getRevision();
        return WatchOption.builder().withRevision(revision + 1).build();
    }

    private void enableUsers() throws Exception {
        Auth auth = client.getAuthClient();
        for (String user : List.of("root", "alice")) {
            auth.userAdd(bytes(user), bytes("secret")).get();
            auth.roleAdd(bytes(user)).get();
            auth.userGrantRole(bytes(user), bytes(user)).get();
        }
        auth.roleGrantPermission(bytes("alice"), bytes("a"), bytes("b"), Permission.Type.READWRITE)
                .get();
        auth.authEnable().get();
    }

    private Client login(String user) {
        return Client.builder()
                .endpoints("http://127.0.0.1:" + server.port())
                .user(bytes(user))
                .password(bytes("secret"))
                .build();
    }

    private static WatchEvent next(BlockingQueue<WatchEvent> events) throws InterruptedException {
        WatchEvent event = events.poll(30, TimeUnit.SECONDS);
        assertThat(event).as("an event within 30 s").isNotNull();
        return event;
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
