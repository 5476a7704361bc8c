package io.quorlite.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.MemberOutcome;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.host.RunningServer;
import io.quorlite.etcd.proto.rpc.AlarmMember;
import io.quorlite.etcd.proto.rpc.AlarmRequest;
import io.quorlite.etcd.proto.rpc.AlarmRequest.AlarmAction;
import io.quorlite.etcd.proto.rpc.AlarmType;
import io.quorlite.etcd.proto.rpc.ClusterGrpc;
import io.quorlite.etcd.proto.rpc.MaintenanceGrpc;
import io.quorlite.etcd.proto.rpc.Member;
import io.quorlite.etcd.proto.rpc.MemberAddRequest;
import io.quorlite.etcd.proto.rpc.MemberAddResponse;
import io.quorlite.etcd.proto.rpc.MemberListRequest;
import io.quorlite.etcd.proto.rpc.MemberPromoteRequest;
import io.quorlite.etcd.proto.rpc.MemberRemoveRequest;
import io.quorlite.etcd.proto.rpc.MoveLeaderRequest;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the etcd calls that need several members. All tests share one three-member cluster, whose leader changes
 * between them.
 */
@Timeout(120)
@RealTime
@Full
class MembersCallsTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    @TempDir
    static Path folder; // for the data of a fourth member

    private static final List<Served> members = new ArrayList<>();

    /** A member with its etcd server and a client channel to it. */
    private record Served(MemberStore store, RunningServer server, ManagedChannel channel) {
        long id() {
            return store.status().replication().memberId();
        }

        boolean leads() {
            return store.status().replication().isLeader();
        }

        ClusterGrpc.ClusterBlockingStub cluster() {
            return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        }

        Optional<Member> member(long id) {
            MemberListRequest all =
                    MemberListRequest.newBuilder().setLinearizable(true).build();
            return cluster().memberList(all).getMembersList().stream()
                    .filter(member -> member.getID() == id)
                    .findFirst();
        }

        MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
            return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        for (TestMember member : cluster.members()) {
            RunningServer server = RunningServer.start(
                    MemberStore.of(member.store()),
                    EtcdServerConfig.builder().listen("127.0.0.1", 0).build());
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                    .usePlaintext()
                    .build();
            members.add(new Served(MemberStore.of(member.store()), server, channel));
        }
    }

    @AfterAll
    static void stop() {
        members.forEach(member -> member.channel.shutdownNow());
        members.forEach(member -> member.server.close());
    }

    @Test
    void onlyLeaderTransfersLeadershipAndOnlyToVoter() throws Exception {
        Served leader = leader();
        Served next =
                members.stream().filter(member -> member != leader).findFirst().orElseThrow();
        MoveLeaderRequest request =
                MoveLeaderRequest.newBuilder().setTargetID(next.id()).build();

        assertThatThrownBy(() -> next.maintenance().moveLeader(request))
                .hasMessage("FAILED_PRECONDITION: etcdserver: not leader");
        assertThatThrownBy(() -> leader.maintenance()
                        .moveLeader(request.toBuilder().setTargetID(5).build()))
                .hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
        long term = leader.store.status().replication().term();
        moveLeader(leader, next.id());

        // The status has the term of the last known leader. A late response to an AppendEntries request of the old term
        // makes SOFAJRaft clear its leader id until the next heartbeat.
        assertThat(leader.store.status().replication().term()).isGreaterThan(term);
        await(() -> leader.store.status().replication().leaderId() == next.id());
    }

    @Test
    void alarmOfOneMemberIsVisibleOnAllMembers() throws Exception {
        Served full = members.get(0);
        AlarmRequest list = AlarmRequest.getDefaultInstance();
        AlarmMember alarm = AlarmMember.newBuilder()
                .setMemberID(full.id())
                .setAlarm(AlarmType.NOSPACE)
                .build();
        full.store.quotaBytes(1);

        for (Served member : members) {
            await(() -> member.maintenance().alarm(list).getAlarmsList().equals(List.of(alarm)));
        }
        AlarmRequest disarm = AlarmRequest.newBuilder()
                .setAction(AlarmAction.DEACTIVATE)
                .setMemberID(full.id())
                .setAlarm(AlarmType.NOSPACE)
                .build();
        assertThat(members.get(1).maintenance().alarm(disarm).getAlarmsList()).containsExactly(alarm);
        full.store.quotaBytes(1L << 30);

        for (Served member : members) {
            await(() -> member.maintenance().alarm(list).getAlarmsCount() == 0);
        }
    }

    /** The member is added through a follower, is promoted, becomes the leader, and then removes itself. */
    @Test
    void addedMemberJoinsIsPromotedAndRemovesItself() throws Exception {
        Served leader = leader();
        Served other =
                members.stream().filter(member -> member != leader).findFirst().orElseThrow();
        PeerAddress address = new PeerAddress("127.0.0.1", FreePorts.drawOne());
        MemberAddRequest add = MemberAddRequest.newBuilder()
                .addPeerURLs("http://" + address)
                .setIsLearner(true)
                .build();

        MemberAddResponse added = other.cluster().memberAdd(add);
        long id = added.getMember().getID();
        assertThat(added.getMembersList()).hasSize(4).contains(added.getMember());
        assertThat(added.getMember().getName()).isEmpty();
        assertThatThrownBy(() -> leader.cluster().memberAdd(add))
                .hasMessage("FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
        assertThatThrownBy(() -> other.cluster().memberPromote(promote(id)))
                .hasMessageContaining("which is in sync with leader");

        DatastoreConfig newcomer = DatastoreConfig.builder(folder.resolve("n4"))
                .name("n4")
                .peerAdvertise(address)
                .invitation(new DatastoreConfig.Invitation(added.getHeader().getClusterId(), id))
                .build();
        try (MemberStore store = MemberStore.open(newcomer)) {
            await(() -> other.member(id)
                    .filter(member -> member.getName().equals("n4"))
                    .isPresent());
            assertThat(other.member(id).orElseThrow().getIsLearner()).isTrue();
            await(() -> store.revision() > 0 && isPromoted(other, id));
            moveLeader(leader(), id);

            assertThat(store.memberOrders().remove(id).get(60, TimeUnit.SECONDS))
                    .isEqualTo(MemberOutcome.DONE);
        }

        assertThat(leader().member(id)).isEmpty();
        assertThatThrownBy(() -> other.cluster()
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build()))
                .hasMessage("NOT_FOUND: etcdserver: member not found");
    }

    /**
     * Retries while the leader rejects the target, as it does if the target's last response is an election timeout old.
     */
    private static void moveLeader(Served leader, long target) throws Exception {
        await(() -> {
            try {
                leader.maintenance()
                        .moveLeader(MoveLeaderRequest.newBuilder()
                                .setTargetID(target)
                                .build());
                return true;
            } catch (StatusRuntimeException rejected) {
                assertThat(rejected).hasMessage("FAILED_PRECONDITION: etcdserver: bad leader transferee");
                return false;
            }
        });
    }

    private static boolean isPromoted(Served asked, long id) {
        try {
            return asked.cluster().memberPromote(promote(id)).getMembersList().stream()
                    .anyMatch(member -> member.getID() == id && !member.getIsLearner());
        } catch (StatusRuntimeException notYet) {
            assertThat(notYet).hasMessageContaining("which is in sync with leader");
            return false;
        }
    }

    private static MemberPromoteRequest promote(long id) {
        return MemberPromoteRequest.newBuilder().setID(id).build();
    }

    private static Served leader() throws Exception {
        await(() -> members.stream().anyMatch(Served::leads));
        return members.stream().filter(Served::leads).findFirst().orElseThrow();
    }

    private static void await(Callable<Boolean> level) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!level.call()) {
            assertThat(System.nanoTime()).isLessThan(deadlineNanos);
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
