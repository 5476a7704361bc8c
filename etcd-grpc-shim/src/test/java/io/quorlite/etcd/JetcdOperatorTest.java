package io.quorlite.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the administrative calls of jetcd, etcd's Java client, and others that {@link JetcdTest} does not cover. */
@Timeout(120)
@RealTime
@Full
class JetcdOperatorTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static final List<RunningServer> servers = new ArrayList<>();
    private static Client client;

    @BeforeAll
    static void start() throws Exception {
        for (TestMember member : cluster.members()) {
            servers.add(RunningServer.start(
                    MemberStore.of(member.store()),
                    EtcdServerConfig.builder().listen("127.0.0.1", 0).build()));
        }
        client = Client.builder().endpoints(url(0)).build();
    }

    @AfterAll
    static void stop() {
        client.close();
        servers.forEach(RunningServer::close);
    }

    private static String url(int member) {
        return "http://127.0.0.1:" + servers.get(member).port();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Test
    void addsUpdatesAndRemovesMember() throws Exception {
        Cluster members = client.getClusterClient();
        assertThat(members.listMember().get().getMembers())
                .extracting(Member::getName)
                .hasSize(3)
                .doesNotContain("");

        long id = members.addMember(List.of(free()), true).get().getMember().getId();
        assertThatThrownBy(() -> members.promoteMember(id).get()).hasMessageContaining("in sync with leader");
        URI elsewhere = free();
        members.updateMember(id, List.of(elsewhere)).get();
        assertThat(members.listMember().get().getMembers())
                .filteredOn(member -> member.getId() == id)
                .flatExtracting(Member::getPeerURIs)
                .containsExactly(elsewhere);
        members.removeMember(id).get();

        assertThat(members.listMember().get().getMembers()).hasSize(3);
    }

    private static URI free() throws Exception {
        return URI.create("http://127.0.0.1:" + FreePorts.drawOne());
    }

    @Test
    void maintenanceCallsWorkOnEachMember() throws Exception {
        Maintenance maintenance = client.getMaintenanceClient();
        long revision = client.getKVClient()
                .put(bytes("hashed"), bytes("1"))
                .get()
                .getHeader()
                .getRevision();
        Set<Integer> hashes = new HashSet<>();
        for (int i = 0; i < servers.size(); i++) {
            String url = url(i);
            await(() -> maintenance.statusMember(url).get().getHeader().getRevision() >= revision);
            hashes.add(maintenance.hashKV(url, revision).get().getHash());
            assertThat(maintenance.defragmentMember(url).get()).isNotNull();
        }
        assertThat(hashes).hasSize(1);

        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        long bytes = maintenance.snapshot(snapshot).get();
        assertThat(bytes).isEqualTo(snapshot.size()).isPositive();
        assertThat(bytes % 512).as("whole pages, and a hash").isEqualTo(32);
    }

    @Test
    void listsAndDisarmsAlarms() throws Exception {
        Maintenance maintenance = client.getMaintenanceClient();
        cluster.members().get(1).store().quotaBytes(1);
        await(() -> maintenance.listAlarms().get().getAlarms().size() == 1);
        AlarmMember alarm = maintenance.listAlarms().get().getAlarms().get(0);
        assertThat(alarm.getAlarmType()).isEqualTo(AlarmType.NOSPACE);

        cluster.members().get(1).store().quotaBytes(1L << 30);
        maintenance.alarmDisarm(alarm).get();

        await(() -> maintenance.listAlarms().get().getAlarms().isEmpty());
    }

    @Test
    void transfersLeadership() throws Exception {
        int leader = leading();
        long itself =
                cluster.members().get(leader).store().status().replication().memberId();
        long next = client.getClusterClient().listMember().get().getMembers().stream()
                .map(Member::getId)
                .filter(id -> id != itself)
                .findFirst()
                .orElseThrow();

        try (Client atLeader = Client.builder().endpoints(url(leader)).build()) {
            atLeader.getMaintenanceClient().moveLeader(next).get();
        }

        await(() -> client.getMaintenanceClient().statusMember(url(0)).get().getLeader() == next);
    }

    private static int leading() throws Exception {
        await(() -> cluster.members().stream()
                .anyMatch(member -> member.store().status().replication().isLeader()));
        for (int i = 0; i < servers.size(); i++) {
            if (cluster.members().get(i).store().status().replication().isLeader()) {
                return i;
            }
        }
        return leading(); // the leader has just changed; retry
    }

    @Test
    void compactsHistoryAndSendsWatchProgress() throws Exception {
        KV kv = client.getKVClient();
        kv.put(bytes("old"), bytes("1")).get();
        long revision = kv.put(bytes("old"), bytes("2")).get().getHeader().getRevision();
        kv.compact(revision, CompactOption.builder().withCompactPhysical(true).build())
                .get();
        assertThatThrownBy(() -> kv.get(
                                bytes("old"),
                                GetOption.builder().withRevision(revision - 1).build())
                        .get())
                .hasMessageContaining("has been compacted");

        BlockingQueue<Long> told = new LinkedBlockingQueue<>();
        WatchOption progress = WatchOption.builder().withProgressNotify(true).build();
        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(
                        bytes("silent"),
                        progress,
                        response -> told.add(response.getHeader().getRevision()))) {
            await(() -> {
                client.getWatchClient().requestProgress();
                return told.stream().anyMatch(seen -> seen >= revision);
            });
        }
    }

    @Test
    void clientKeepsLeaseAliveAutomatically() throws Exception {
        long lease = client.getLeaseClient().grant(3).get().getID();
        BlockingQueue<Long> renewals = new LinkedBlockingQueue<>();
        StreamObserver<LeaseKeepAliveResponse> observer = new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse renewal) {
                renewals.add(renewal.getTTL());
            }

            @Override
            public void onError(Throwable failure) {
                renewals.add(-1L);
            }

            @Override
            public void onCompleted() {}
        };

        try (CloseableClient keeper = client.getLeaseClient().keepAlive(lease, observer)) {
            for (int i = 0; i < 2; i++) {
                assertThat(renewals.poll(30, TimeUnit.SECONDS)).isEqualTo(3);
            }
        }
        client.getLeaseClient().revoke(lease).get();
    }

    @Test
    void addsAndDeletesUsersAndRoles() throws Exception {
        Auth auth = client.getAuthClient();
        ByteSequence bob = bytes("bob");
        ByteSequence reader = bytes("reader");
        auth.userAdd(bob, bytes("secret")).get();
        auth.roleAdd(reader).get();
        auth.roleGrantPermission(reader, bytes("a"), bytes("b"), Permission.Type.READ)
                .get();
        auth.userGrantRole(bob, reader).get();

        assertThat(auth.userList().get().getUsers()).containsExactly("bob");
        assertThat(auth.roleList().get().getRoles()).containsExactly("reader");
        assertThat(auth.roleGet(reader).get().getPermissions())
                .extracting(Permission::getKey)
                .containsExactly(bytes("a"));
        auth.roleRevokePermission(reader, bytes("a"), bytes("b")).get();
        assertThat(auth.roleGet(reader).get().getPermissions()).isEmpty();
        auth.roleDelete(reader).get();
        assertThat(auth.userGet(bob).get().getRoles()).isEmpty();
        auth.userDelete(bob).get();

        assertThat(auth.userList().get().getUsers()).isEmpty();
    }

    private static void await(Callable<Boolean> level) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!level.call()) {
            assertThat(System.nanoTime()).isLessThan(deadlineNanos);
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
